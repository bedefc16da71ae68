/**
 * Sentences that are made where the reader's language is not known. Each has a code and values, and the catalog of its
 * package has a text for the code in each language.
 *
 * @example
 * const { say } = catalog({ gone: '{file} is gone' }, { gone: '{file} sumiu' })
 * throw new SentenceError(say('gone', { file }))
 */

import type { Language } from './saved/texts.ts'
import { optionsOf, shellWord, shellWordFor, unescapeArguments } from './suggested-command.ts'
import { forSystem } from './system-advice.ts'

export { shellWord, shellWordFor, unescapeArguments }

type Value = string | number | Sentence | readonly (string | Sentence)[]
type Values = Readonly<Record<string, Value | undefined>>
/** Translates an English sentence that arrived as plain text in a value, without its code. */
type Translate = (english: string) => string
type Render = (language: Language, translate: Translate) => string

export class Sentence {
  readonly code: string
  readonly values: Values
  readonly in: Render
  /**
   * The prefix of the sentence's catalog. It keeps the codes of several catalogs apart when sentences are sent as data.
   */
  readonly prefix: string

  constructor(code: string, values: Values, render: Render, prefix = '') {
    this.code = code
    this.values = values
    this.in = render
    this.prefix = prefix
  }

  /** Returns a copy of the sentence whose text goes through `change` in every language. */
  map(change: (text: string) => string): Sentence {
    const render: Render = (language, translate) => change(this.in(language, translate))
    return new Sentence(this.code, this.values, render, this.prefix)
  }

  toString(): string {
    return this.in('en', (english) => english)
  }
}

/**
 * An error whose `sentence` can be shown in either language, while its `message` is English. The sentence is not
 * enumerable, so logs do not repeat it.
 */
export class SentenceError extends Error {
  declare readonly sentence: Sentence | undefined

  constructor(text: Sentence | string, options?: ErrorOptions) {
    super(String(text), options)
    Object.defineProperty(this, 'sentence', { value: text instanceof Sentence ? text : undefined })
  }
}

const PLACEHOLDER = /\{(\w+)(?::([^{}]+))?\}/g

/**
 * The functions that format the values of placeholders: `moment` for `{endMs:moment}`, `plain` for a placeholder
 * without a format, and `missing` for an absent value.
 */
export type Formats = Readonly<Record<string, (value: string | number, name: string) => string>>

/**
 * Puts values into a text. One that is missing stays visible as `?`. `{count:gap|gaps}` chooses by the number, and
 * `{name:omitted}` is not shown. Commas part the items of a list, semicolons with `{name:clauses}`, or spaces with
 * `{name:words}`.
 *
 * In a suggested command, `{name:arg}` is quoted for a shell, `{namespace:options}` is `-n` with the namespace, and
 * `{scope:options}` has company, branch and period too.
 *
 * @param inner writes a value that is a sentence itself
 */
export function fill(
  text: string,
  values: Values,
  formats: Formats = {},
  inner: (sentence: Sentence) => string = String,
): string {
  return text.replace(PLACEHOLDER, (_, name: string, format = 'plain') => {
    const value = values[name]
    if (format === 'omitted') return ''
    if (format === 'options') return optionsOf(name, values)
    if (value === undefined || value === null) return formats.missing?.('', name) ?? '?'
    if (format === 'arg') return [value].flat().map(String).map(shellWord).join(' ')
    if (format.includes('|')) return format.split('|')[value === 1 ? 0 : 1]
    const write = (one: string | number | Sentence) =>
      one instanceof Sentence ? inner(one) : (formats[format]?.(one, name) ?? String(one))
    if (!Array.isArray(value)) return write(value as string | number | Sentence)
    return value.map(write).join(format === 'clauses' ? '; ' : format === 'words' ? ' ' : ', ')
  })
}

type Names<Text> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${infer Bare}:${string}` ? Bare : Name) | Names<Rest>
  : never
type Differing<A, B> = Exclude<Names<A>, Names<B>> | Exclude<Names<B>, Names<A>>
/** The type that a translated catalog must have: the codes of the first language, each with the same placeholders. */
type Translation<First, Second> = {
  [Code in keyof First | keyof Second]: Code extends keyof First & keyof Second
    ? [Differing<First[Code], Second[Code]>] extends [never]
      ? string
      : never
    : never
}

/** Takes a code of the catalog, and exactly the values that its text names. */
export type Saying<Texts, Result> = <Code extends keyof Texts & string>(
  code: Code,
  ...values: [Names<Texts[Code]>] extends [never] ? [] : [Record<Names<Texts[Code]>, Values[string]>]
) => Result

export interface Catalog<Texts> {
  readonly texts: Texts
  readonly prefix: string
  readonly say: Saying<Texts, Sentence>
  /** Returns a code's English text, for places that take only a string, such as a field of the protocol. */
  readonly english: Saying<Texts, string>
}

/**
 * Creates a catalog of sentences from their texts in both languages. The value of `{name:said}` or `{name:clauses}` may
 * be plain English from a sender without codes, and is then translated if possible.
 */
export function catalog<const En extends Record<string, string>, const PtBr>(
  en: En,
  ptBr: PtBr & NoInfer<Translation<En, PtBr>>,
  prefix = '',
): Catalog<En> {
  const all = { en, 'pt-BR': ptBr } as Record<Language, Record<string, string>>
  const say = (code: string, values: Values = {}) => {
    const render: Render = (language, translate) => {
      const said = (value: string | number) => translate(String(value))
      const inner = (sentence: Sentence) => sentence.in(language, translate)
      return fill(forSystem(all[language][code]!), values, { said, clauses: said }, inner)
    }
    return new Sentence(code, values, render, prefix)
  }
  return { texts: en, prefix, say, english: (code: string, values?: Values) => String(say(code, values)) }
}

/** A sentence on the wire or in JSON. Programs decide by `code` and `values`. A value may be such data again, or a list. */
export interface SentenceData {
  readonly code: string
  readonly values: Readonly<Record<string, unknown>>
  /** The sentence in English, for a reader that does not know its code. */
  readonly text: string
}

export function dataOf(sentence: Sentence): SentenceData {
  const plain = (value: Value): unknown => {
    if (value instanceof Sentence) return dataOf(value)
    return typeof value === 'object' ? value.map(plain) : value
  }
  const values = Object.entries(sentence.values).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, plain(value)]],
  )
  return { code: sentence.prefix + sentence.code, values: Object.fromEntries(values), text: String(sentence) }
}

export function isSentenceData(value: unknown): value is SentenceData {
  const { code, values, text } = (value ?? {}) as Partial<SentenceData>
  return typeof code === 'string' && typeof text === 'string' && typeof values === 'object' && values !== null
}

export type AnyCatalog = Pick<Catalog<Readonly<Record<string, string>>>, 'texts' | 'prefix'> & {
  readonly say: unknown
}
type Say = (code: string, values?: Values) => Sentence

/** The inverse of {@link dataOf}. If no catalog has the code, or a value of its text is missing, the sender's English stays. */
export function sentenceOf(data: SentenceData, catalogs: readonly AnyCatalog[]): Sentence {
  const single = (value: unknown) => (isSentenceData(value) ? sentenceOf(value, catalogs) : String(value))
  const values: Values = Object.fromEntries(
    Object.entries(data.values).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map(single) : typeof value === 'number' ? value : single(value),
    ]),
  )
  for (const { texts, prefix, say } of catalogs) {
    const code = data.code.slice(prefix.length)
    if (!data.code.startsWith(prefix) || !Object.hasOwn(texts, code)) continue
    const isWhole = [...texts[code]!.matchAll(PLACEHOLDER)].every(([, name]) => Object.hasOwn(values, name!))
    if (isWhole) return (say as Say)(code, values)
  }
  return new Sentence(data.code, values, () => data.text)
}

/**
 * Limit on the length of a text that is looked up in the catalogs. No catalog has a longer one, and matching it would
 * be slow.
 */
const LENGTH_MAX = 512

/** The inverse of `english`: finds the code and values of a finished sentence. The text with the most fixed characters wins. */
export function readerOf(
  ...catalogs: readonly { readonly texts: Readonly<Record<string, string>>; readonly say: unknown }[]
): (english: string) => Sentence | undefined {
  const forms = catalogs
    .flatMap(({ texts, say }) =>
      Object.entries(texts).map(([code, text]) => {
        const seen = new Set<string>()
        const source = text.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(PLACEHOLDER, (_, name, mark) => {
          if (seen.has(name)) return `\\k<${name}>`
          seen.add(name)
          return `(?<${name}>${mark === 'word' ? '\\S+' : '.+?'})`
        })
        const make = (values?: Values) => (say as Say)(code, values)
        return { pattern: new RegExp(`^${source}$`), size: text.replace(PLACEHOLDER, '').length, make }
      }),
    )
    .sort((one, other) => other.size - one.size)
  return (english) => {
    const form = english.length > LENGTH_MAX ? undefined : forms.find(({ pattern }) => pattern.test(english))
    return form?.make(form.pattern.exec(english)?.groups)
  }
}
