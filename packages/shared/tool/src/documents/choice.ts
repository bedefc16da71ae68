import type { Sentence } from '../sentences.ts'
import { printable } from '../table.ts'
import { refusal, say } from './texts.ts'

const OPTIONS_MAX = 50
const TEXT_LENGTH_MAX = 60
const flags = { column: '--column', sheet: '--sheet', series: '--cnpj, --model, --series' } as const

/** What a person has said beforehand about files that can be read in several ways. */
export type DocumentChoices = {
  readonly [Name in 'column' | 'sheet' | 'cnpj' | 'model' | 'series']?: string | undefined
}

/** Asks a person. It returns the position of the chosen option, or undefined without an answer. */
export type Ask = (question: Sentence, options: readonly (Sentence | string)[]) => Promise<number | undefined>

/**
 * The options that select what to read from the files, such as a sheet or a series, and callbacks to ask a person for
 * missing ones.
 */
export interface Choosing extends DocumentChoices {
  readonly ask?: Ask | undefined
  /** Is called with each answer of the person, in the form of options with which another run can skip that question. */
  readonly onChoice?: (choices: DocumentChoices) => void
}

/** @throws SentenceError that names the options, if nobody chooses one */
export async function choose<Option>(
  ask: Ask | undefined,
  about: keyof typeof flags | { readonly text: Sentence; readonly flags: string },
  options: readonly Option[],
  describe: (option: Option) => Sentence | string,
): Promise<Option> {
  const { text: question, flags: named } =
    typeof about === 'string' ? { text: say(about), flags: flags[about] } : about
  const shown = options.slice(0, OPTIONS_MAX).map(describe)
  const at = await ask?.(question, shown)
  if (at !== undefined && at in shown) return options[at]!
  if (options.length > shown.length) shown.push(say('more', { count: options.length - shown.length }))
  throw refusal('unclear', { question, options: shown, flags: named })
}

/** A text of a file, as a message may show it. */
export const excerpt = (text: string): string => printable(text.slice(0, TEXT_LENGTH_MAX))
