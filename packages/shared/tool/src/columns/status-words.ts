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
  /** The warning about each unknown word that nobody was asked about. */
  readonly #unknown = new Map<string, Sentence>()

  constructor(options: TableOptions) {
    this.#options = options
    this.#given = new Map(
      Object.entries(options.statuses ?? {}).map(([word, state]) => [plainTitle(word), state]),
    )
  }

  get warnings(): Sentence[] {
    const first = [...this.#unknown.values()].slice(0, WARNINGS_MAX)
    return first.length === 0 ? [] : [...first, say('wordsCount')]
  }

  known(cell: string): WordState | undefined {
    if (this.#unknown.has(cell)) return undefined
    const state = this.#cache.get(cell) ?? this.#given.get(plainTitle(cell)) ?? stateOf(cell)
    if (state !== undefined && this.#cache.size < CACHED_MAX) this.#cache.set(cell, state)
    return state
  }

  /**
   * Asks a person what an unknown status word means. Without the option `isChanging`, it only keeps a warning, and
   * returns undefined.
   *
   * @throws SentenceError if the person gives no answer
   */
  async learn(cell: string, line: number, title: string): Promise<WordState | undefined> {
    const { ask, isChanging } = this.#options
    if (this.#unknown.has(cell) || this.#unknown.size >= UNKNOWN_MAX) return undefined
    const word = excerpt(cell)
    const text = say('word', { word, line, title })
    // The message shows an example of how to assign a state to the unknown status word. Users copy that example, so it
    // names the safest state: `unanswered` neither hides a gap in the numbering nor lets a number be issued again.
    const advice = { text, example: `${word}=unanswered` }
    if (!isChanging) {
      this.#unknown.set(cell, say('wordAdvice', advice))
      return undefined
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
