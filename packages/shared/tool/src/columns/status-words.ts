import { excerpt } from '../documents/choice.ts'
import { plainTitle } from '../read-table.ts'
import type { Sentence } from '../sentences.ts'
import type { TableOptions } from './options.ts'
import { WORD_STATES, type WordState } from './roles.ts'
import { stateOf } from './status.ts'
import { refusal, say } from './texts.ts'

const UNKNOWN_MAX = 100
const WARNINGS_MAX = 5
const CACHED_MAX = 10_000

/**
 * Translates the words in a table's status column into states such as `voided`, and asks a person about unknown words.
 */
export class StatusWords {
  /** The state that a person has chosen for each unknown status word during this run. */
  readonly answers = new Map<string, WordState>()
  readonly #options: TableOptions
  readonly #given: Map<string, WordState>
  readonly #cache = new Map<string, WordState>()
  readonly #unknown: Sentence[] = []

  constructor(options: TableOptions) {
    this.#options = options
    this.#given = new Map(
      Object.entries(options.statuses ?? {}).map(([word, state]) => [plainTitle(word), state]),
    )
  }

  get warnings(): Sentence[] {
    return this.#unknown.length === 0 ? [] : [...this.#unknown.slice(0, WARNINGS_MAX), say('wordsCount')]
  }

  known(cell: string): WordState | undefined {
    const state = this.#cache.get(cell) ?? this.#given.get(plainTitle(cell)) ?? stateOf(cell)
    if (state !== undefined && this.#cache.size < CACHED_MAX) this.#cache.set(cell, state)
    return state
  }

  /**
   * Returns the state for an unknown status word. A run that changes data asks a person. A run that only compares
   * counts the row as a document, and warns.
   *
   * @throws SentenceError
   */
  async learn(cell: string, line: number, title: string): Promise<WordState> {
    const { ask, isChanging } = this.#options
    const word = excerpt(cell)
    const text = say('word', { word, line, title })
    // Users copy the example from the advice, so it names the safest state: `unanswered` neither hides a gap nor lets a
    // number be issued again.
    const advice = { text, example: `${word}=unanswered` }
    if (!isChanging) {
      if (this.#unknown.length >= UNKNOWN_MAX) return 'document'
      this.#unknown.push(say('wordAdvice', advice))
      this.#given.set(plainTitle(cell), 'document')
      return 'document'
    }
    if (this.answers.size >= UNKNOWN_MAX) throw refusal('tooManyWords', { title, max: UNKNOWN_MAX })
    const meanings = WORD_STATES.map((state) => say(state))
    const state = WORD_STATES[(await ask?.(say('wordQuestion', { text }), meanings)) ?? -1]
    if (state === undefined) throw refusal('wordAdvice', advice)
    this.answers.set(cell, state)
    this.#given.set(plainTitle(cell), state)
    return state
  }
}
