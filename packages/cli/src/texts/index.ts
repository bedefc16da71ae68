import { problemCatalogs } from '@tranca/health/internal'
import { Wording } from '@tranca/messages'
import { en, type TextKey } from './en.ts'
import { ptBr } from './pt-br.ts'
import { received } from './received.ts'

export type { TextValues } from '@tranca/messages'
export type { TextKey } from './en.ts'

export const languages = ['en', 'pt-BR'] as const
export type Language = (typeof languages)[number]

export const catalogues: Readonly<Record<Language, Readonly<Record<TextKey, string>>>> = { en, 'pt-BR': ptBr }

/** The texts of one language. */
export class Texts extends Wording<TextKey> {
  constructor(language: Language) {
    super(language, { texts: catalogues[language], catalogs: problemCatalogs, foreign: [received] })
  }
}

/**
 * Chooses the language by `--lang`, TRANCA_LANG, LC_ALL, LC_MESSAGES or LANG, in that order. The default is English.
 */
export function chooseLanguage(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): Language {
  const named = optionValue(args) ?? env.TRANCA_LANG
  const said =
    named ?? [env.LC_ALL, env.LC_MESSAGES, env.LANG].find((each) => each !== undefined && each !== '')
  return said !== undefined && /^pt\b|^pt[_-]/i.test(said) ? 'pt-BR' : 'en'
}

/** Finds the value of `--lang` before the command line is parsed, because the help must be built in that language. */
function optionValue(args: readonly string[]): string | undefined {
  for (const [at, arg] of args.entries()) {
    if (arg === '--') return undefined
    if (arg === '--lang') return args[at + 1]
    if (arg.startsWith('--lang=')) return arg.slice('--lang='.length)
  }
  return undefined
}
