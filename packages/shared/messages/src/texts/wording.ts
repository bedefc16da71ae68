import type { Language } from '@tranca/tool/internal'
import { forSystem } from '@tranca/tool/internal/system-advice'
import {
  type AnyCatalog,
  fill,
  readerOf,
  Sentence,
  type SentenceData,
  sentenceOf,
} from '@tranca/tool/sentences'
import { causesEn } from './causes-en.ts'
import { causesPtBr } from './causes-pt-br.ts'
import { expectations } from './expectations.ts'
import { historyEn, historyPtBr } from './history.ts'

/** What the command line, the gateway and the monitor all say. */
export const sharedTexts = {
  en: { ...causesEn, ...historyEn },
  'pt-BR': { ...causesPtBr, ...historyPtBr },
}

export type SharedKey = keyof typeof sharedTexts.en
export type TextValues = Readonly<Record<string, string | number | readonly string[] | undefined>>

/** The texts of one language. */
export class Wording<Key extends string = SharedKey> {
  readonly language: Language
  /** The namespace and the counter that the user has named. Suggested commands name them too. */
  place: TextValues = {}
  readonly #texts: Readonly<Record<string, string>>
  readonly #catalogs: readonly AnyCatalog[]
  readonly #foreign: readonly AnyCatalog[]
  /** Made at its first use: most calls make no mistake. */
  #read: ReturnType<typeof readerOf> | undefined

  constructor(
    language: Language,
    more: {
      readonly texts?: Readonly<Record<Key | SharedKey, string>>
      /** Of the sentences that may come as data. */
      readonly catalogs?: readonly AnyCatalog[]
      /** Of programs that have only words, such as Commander. */
      readonly foreign?: readonly AnyCatalog[]
    } = {},
  ) {
    this.language = language
    this.#texts = more.texts ?? sharedTexts[language]
    this.#catalogs = [expectations, ...(more.catalogs ?? [])]
    this.#foreign = more.foreign ?? []
  }

  /** The text with its fields filled in; a field that is not given stays visible as `?`. */
  get(key: Key | SharedKey, values: TextValues = {}): string {
    return fill(forSystem(this.#texts[key]!), { ...this.place, ...values })
  }

  /** As {@link get}, for a key that may be unknown: `undefined` then. */
  find(key: string, values: TextValues = {}): string | undefined {
    return Object.hasOwn(this.#texts, key) ? this.get(key as Key, values) : undefined
  }

  /** What somebody has sent as data. English, and a code that is not known here, are shown as the sender worded them. */
  problem(data: SentenceData): string {
    return this.language === 'en' ? data.text : this.phrase(sentenceOf(data, this.#catalogs))
  }

  /** A sentence that was made where no language is known. Finished English that no catalog has stays as it is. */
  phrase(text: Sentence | string): string {
    if (this.language === 'en') return String(text)
    if (text instanceof Sentence) return text.in(this.language, (english) => this.phrase(english))
    this.#read ??= readerOf(...this.#catalogs.map(recognizable), ...this.#foreign)
    const found = this.#read(text)
    if (found !== undefined) return this.phrase(found)
    return text.includes('\n') ? text.replace(/.+/g, (line) => this.phrase(line)) : text
  }
}

/** Returns the catalog without the texts that are only a placeholder, because every sentence would match those. */
function recognizable(catalog: AnyCatalog): AnyCatalog {
  const texts = Object.entries(catalog.texts).filter(([, text]) => !/^\{[^{}]*\}$/.test(text))
  return { ...catalog, texts: Object.fromEntries(texts) }
}
