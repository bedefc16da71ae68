import { excerpt } from '../documents/choice.ts'
import { plainTitle } from '../read-table.ts'
import type { TableOptions } from './options.ts'
import { WORD_STATES, type WordState } from './roles.ts'
import { stateOf } from './status.ts'
import { refusal, say } from './texts.ts'

const UNKNOWN_MAX = 100
const NAMED_MAX = 10
const CACHED_MAX = 10_000

/**
 * Translates the words in a table's status column into states such as `voided`, and asks a person about unknown words.
 */
export class StatusWords {
  /** The state that a person has chosen for each unknown status word during this run. */
  readonly answers = new Map<string, WordState>()
  readonly #options: TableOptions
  readonly #given: Map<string, WordState>
  /** The states of the words that were seen, by the title of their column. */
  readonly #cache = new Map<string, Map<string, WordState>>()
  /** The unknown words that nobody has explained, each with the place where it first occurs. */
  readonly #unknown = new Map<string, { readonly line: number; readonly title: string }>()

  constructor(options: TableOptions) {
    this.#options = options
    this.#given = new Map(
      Object.entries(options.statuses ?? {}).map(([word, state]) => [plainTitle(word), state]),
    )
  }

  known(cell: string, title: string): WordState | undefined {
    if (this.#unknown.has(cell)) return undefined
    const cache = this.#cache.getOrInsertComputed(title, () => new Map())
    const state = cache.get(cell) ?? this.#given.get(plainTitle(cell)) ?? stateOf(cell, plainTitle(title))
    if (state !== undefined && cache.size < CACHED_MAX) cache.set(cell, state)
    return state
  }

  /**
   * Asks a person what an unknown status word means. Without an answer it returns undefined, and `close` refuses the
   * files later, so that one message can name all such words.
   */
  async learn(cell: string, line: number, title: string): Promise<WordState | undefined> {
    if (this.#unknown.has(cell)) return undefined
    if (this.answers.size + this.#unknown.size >= UNKNOWN_MAX)
      throw refusal('tooManyWords', { title: excerpt(title), max: UNKNOWN_MAX })
    const place = { line, title: excerpt(title) }
    const question = say('wordQuestion', { text: describe(cell, place) })
    const meanings = WORD_STATES.map((state) => say(state))
    const answer = this.#unknown.size > 0 ? undefined : await this.#options.ask?.(question, meanings)
    const state = WORD_STATES[answer ?? -1]
    if (state === undefined) this.#unknown.set(cell, place)
    else {
      this.answers.set(cell, state)
      this.#given.set(plainTitle(cell), state)
    }
    return state
  }

  /** @throws SentenceError if the meaning of a word is still unknown */
  close(): void {
    const unknown = [...this.#unknown].slice(0, NAMED_MAX)
    if (unknown.length === 0) return
    // The suggested `--status` options leave the state open, because people copy an example without checking it.
    throw refusal('wordAdvice', {
      words: unknown.map(([word, place]) => describe(word, place)),
      options: unknown.map(([word]) => say('wordOption', { word: excerpt(word) })),
    })
  }
}

const describe = (word: string, place: { line: number; title: string }) =>
  word === '' ? say('noWord', place) : say('word', { ...place, word: excerpt(word) })
