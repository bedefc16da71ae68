import { type Sentence, SentenceError } from '../sentences.ts'
import { printable } from '../table.ts'
import { say } from './texts.ts'

const OPTIONS_MAX = 50
const TEXT_LENGTH_MAX = 60
const flags = { column: '--column', sheet: '--sheet', series: '--cnpj, --model, --series' } as const

type Topic = keyof typeof flags | { readonly text: Sentence; readonly flags: string }

/**
 * The choices that a person has made in advance about files that can be read in several ways, such as the sheet to
 * read.
 */
export type DocumentChoices = {
  readonly [Name in 'column' | 'sheet' | 'cnpj' | 'model' | 'series']?: string | undefined
}

/** Asks a person to choose among options. Returns the position of the chosen one, or undefined without an answer. */
export type Ask = (question: Sentence, options: readonly (Sentence | string)[]) => Promise<number | undefined>

/**
 * The options that select what to read from a user's invoice files or spreadsheets, such as a sheet or an invoice
 * series. If a needed option is missing, the callback `ask` lets the user choose.
 */
export interface Choosing extends DocumentChoices {
  readonly ask?: Ask | undefined
  /**
   * Is called when the user has answered a question, such as which sheet to read. It gets the answer as options, such
   * as `{ sheet: 'March' }`, with which a later run can skip that question.
   */
  readonly onChoice?: (choices: DocumentChoices) => void
}

/** @throws SentenceError that names the options, if nobody chooses one */
export async function choose<Option>(
  ask: Ask | undefined,
  about: Topic,
  options: readonly Option[],
  describe: (option: Option) => Sentence | string,
): Promise<Option> {
  const shown = options.slice(0, OPTIONS_MAX).map(describe)
  const at = await ask?.(topicOf(about).text, shown)
  if (at !== undefined && at in shown) return options[at]!
  throw new SentenceError(unanswered(about, options, describe))
}

/**
 * Returns the error message for a question that the user has not answered. The message lists the possible answers, and
 * the command-line flags that give an answer in advance.
 */
function unanswered<Option>(
  about: Topic,
  options: readonly Option[],
  describe: (option: Option) => Sentence | string,
): Sentence {
  const { text: question, flags: named } = topicOf(about)
  const shown = options.slice(0, OPTIONS_MAX).map(describe)
  if (options.length > shown.length) shown.push(say('more', { count: options.length - shown.length }))
  return say('unclear', { question, options: shown, flags: named })
}

const topicOf = (about: Topic) =>
  typeof about === 'string' ? { text: say(about), flags: flags[about] } : about

/** Shortens a text from a file and escapes its control characters, so that a message can show it. */
export const excerpt = (text: string): string => printable(text.slice(0, TEXT_LENGTH_MAX))
