/**
 * Sentences that are made where the reader's language is not known. Each has a code and values, and the catalog of its
 * package has a text for the code in each language.
 *
 * @example
 * const { say } = catalog({ gone: '{file} is gone' }, { gone: '{file} sumiu' })
 * throw new SentenceError(say('gone', { file }))
 */
import type { Language } from './saved/texts.ts'

type Values = Readonly<Record<string, string | number | Sentence | undefined>>
/** Translates a finished English sentence that stands in a value. */
type Translate = (english: string) => string
type Render = (language: Language, translate: Translate) => string

export class Sentence {
  readonly code: string
  readonly values: Values
  readonly in: Render

  constructor(code: string, values: Values, render: Render) {
    this.code = code
    this.values = values
    this.in = render
  }

  /** The same sentence, with a change to its text in every language. */
  map(change: (text: string) => string): Sentence {
    return new Sentence(this.code, this.values, (language, translate) => change(this.in(language, translate)))
  }

  toString(): string {
    return this.in('en', (english) => english)
  }
}

/** The message is English. The sentence is not enumerable, so logs do not repeat it. */
export class SentenceError extends Error {
  declare readonly sentence: Sentence | undefined

  constructor(text: Sentence | string, options?: ErrorOptions) {
    super(String(text), options)
    Object.defineProperty(this, 'sentence', { value: text instanceof Sentence ? text : undefined })
  }
}

/** `{name:word}` has no blank. `{name:said}` may be a finished English sentence. `{name:omitted}` is not shown. */
const PLACEHOLDER = /\{(\w+)(?::(word|said|omitted))?\}/g

type Names<Text> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? (Name extends `${infer Bare}:${string}` ? Bare : Name) | Names<Rest>
  : never
type Differing<A, B> = Exclude<Names<A>, Names<B>> | Exclude<Names<B>, Names<A>>
/** The codes of the first language, each with the same placeholders. */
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
  readonly say: Saying<Texts, Sentence>
  /** For places that take only a finished sentence, such as the wire. */
  readonly english: Saying<Texts, string>
}

export function catalog<const En extends Record<string, string>, const PtBr>(
  en: En,
  ptBr: PtBr & NoInfer<Translation<En, PtBr>>,
): Catalog<En> {
  const all = { en, 'pt-BR': ptBr } as Record<Language, Record<string, string>>
  const say = (code: string, values: Values = {}) =>
    new Sentence(code, values, (language, translate) =>
      all[language][code]!.replace(PLACEHOLDER, (_, name: string, mark: string | undefined) => {
        const value = values[name]
        if (mark === 'omitted') return ''
        if (value instanceof Sentence) return value.in(language, translate)
        return mark === 'said' ? translate(String(value)) : String(value)
      }),
    )
  return { texts: en, say, english: (code: string, values?: Values) => String(say(code, values)) }
}

/** Longer texts are not in a catalog, and would take long to compare. */
const LENGTH_MAX = 400

/** The inverse of `english`: finds the code and values of a finished sentence. The text with the most fixed characters wins. */
export function readerOf(
  ...catalogs: readonly { readonly texts: Readonly<Record<string, string>>; readonly say: unknown }[]
): (english: string) => Sentence | undefined {
  const forms = catalogs
    .flatMap(({ texts, say }) =>
      Object.entries(texts).map(([code, text]) => {
        const source = text
          .replace(/[.*+?^$()|[\]\\]/g, '\\$&')
          .replace(PLACEHOLDER, (_, name, mark) => `(?<${name}>${mark === 'word' ? '\\S+' : '.+?'})`)
        const make = (values?: Values) => (say as (code: string, values?: Values) => Sentence)(code, values)
        return { pattern: new RegExp(`^${source}$`), size: text.replace(PLACEHOLDER, '').length, make }
      }),
    )
    .sort((one, other) => other.size - one.size)
  return (english) => {
    const form = english.length > LENGTH_MAX ? undefined : forms.find(({ pattern }) => pattern.test(english))
    return form?.make(form.pattern.exec(english)?.groups)
  }
}
