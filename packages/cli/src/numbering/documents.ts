import { ReconcileError, TrancaError } from '@tranca/client'
import { DOCUMENT_SIZE, documentsMax } from '@tranca/client/internal'
import { reconcileProblem } from '@tranca/messages'
import { printable } from '@tranca/tool'
import { DocumentList, type DocumentListOptions, type DocumentRow } from '@tranca/tool/internal'
import type { Sentence } from '@tranca/tool/sentences'
import { yesOrNo } from '../confirm.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { flagsFor } from './column-choices.ts'
import { commandLines } from './command-lines.ts'
import { type Input, openInput, unreadable } from './query-files.ts'
import { repeatedFlags } from './reconcile-flags.ts'
import { warnOfCopies, withoutRepeats } from './repeated-files.ts'
import { wrapped } from './wrapped.ts'

/**
 * The grace time in which a newly confirmed number may be absent from a document list. A piped query starts with this
 * process, so it needs little. A file is dated at its query's end, so it needs more.
 */
const PIPE_GRACE_MS = 5_000
const FILE_GRACE_MS = 60_000
/** The tolerance for a file's modification time, which the system takes from a coarse clock. */
const FILE_TIME_SLACK_MS = 100
/** The user is told of the limit on documents once the rows reach this fraction of it. */
const ANNOUNCED_SHARE = 0.1
/** The most prompts for one yes-or-no question. If the person only presses Enter at each, the answer is no. */
const PROMPTS_MAX = 3

/** The list of an ERP's documents, read from files, folders or pipes. */
export class DocumentFiles extends DocumentList {
  readonly #context: Context
  readonly #files: readonly Input[]

  /** @param files the paths to read. If there are none, standard input is read. */
  constructor(context: Context, files: readonly string[], options: DocumentListOptions = {}) {
    const opened = (files.length === 0 ? [undefined] : files).map((file) => {
      const input = openInput(context, file)
      const isFolder = input.label === file && input.stats.isDirectory()
      return {
        ...input,
        isFolder,
        path: isFolder || (input.label === file && !input.isPipe) ? file : undefined,
      }
    })
    const inputs = withoutRepeats(context, opened)
    warnOfCopies(context, inputs)
    super(inputs, {
      ask: (question, choices) => pick(context, question, choices),
      onProgress: (progress) => {
        if (context.out.form !== 'json') print(context, progress)
      },
      ...options,
    })
    this.#context = context
    this.#files = inputs
  }

  get graceMs(): number {
    return this.#files.some(({ stats }) => stats.isFile() || stats.isDirectory())
      ? FILE_GRACE_MS
      : PIPE_GRACE_MS
  }

  /** Returns the age of the oldest input. XML invoices count as new, because their dates are not that of the list. */
  ageMs(): number {
    const ages = this.#files.map(({ label, stats }) =>
      stats.isFile() && !/\.xml$/i.test(label)
        ? this.#context.io.now() - stats.mtimeMs - FILE_TIME_SLACK_MS
        : process.uptime() * 1_000,
    )
    return ages.reduce((oldest, age) => Math.max(oldest, age), 0)
  }

  override async *read(): AsyncGenerator<readonly DocumentRow[]> {
    const { io, out, texts } = this.#context
    const max = documentsMax()
    let untilAnnounced = max * ANNOUNCED_SHARE
    try {
      for await (const rows of super.read()) {
        if (untilAnnounced > 0 && rows.length >= untilAnnounced)
          out.warn('reconcile.large', { max, megabytes: Math.round((max * DOCUMENT_SIZE) / 1e6) })
        untilAnnounced -= rows.length
        yield rows
      }
    } catch (error) {
      // Reading a report can send a request to the cluster for its branch codes. If that request has failed, throw its
      // error, and do not report the file as unreadable.
      if (error instanceof Error && error.cause instanceof TrancaError) throw error.cause
      throw unreadable(this.label, error)
    }
    const summaries = this.tables.filter(({ isPlain }) => !isPlain).map(({ summary }) => summary)
    for (const note of [...summaries, ...this.notes, ...this.warnings]) print(this.#context, note)
    const answers = repeatedFlags(flagsFor(this.answers, {}))
    if (answers.length > 0)
      io.stderr.write(
        `${wrapped(texts.get('reconcile.answers'))}${commandLines(answers[0]!, answers.slice(1))}`,
      )
  }

  /** Throws an error again. An error about these documents is first translated into the user's language. */
  readonly explain = (error: unknown): never => {
    if (!(error instanceof ReconcileError)) throw error
    const text = printable(this.#context.texts.phrase(reconcileProblem(error)))
    throw usage('line' in error.values && error.values.line !== 0 ? `${this.label}: ${text}` : text)
  }
}

/**
 * Asks a person to confirm the only choice that a question offers, such as the only issuer of invoice files. Pressing
 * Enter does not confirm it, because the invoices may be another company's.
 */
async function confirmOnly({ texts }: Context, ask: (prompt: string) => Promise<string>): Promise<boolean> {
  for (let count = 0; count < PROMPTS_MAX; count++) {
    const typed = (await ask(texts.get('reconcile.prompt.only'))).trim()
    if (typed !== '') return typed === '1' || yesOrNo(typed) === 'yes'
  }
  return false
}

function print({ io, texts }: Context, sentence: Sentence): void {
  io.stderr.write(wrapped(texts.phrase(sentence)))
}

/**
 * Asks a multiple-choice question, and returns the index of the choice. Returns -1 if the person types no number, and
 * undefined if there is no answer or no terminal.
 */
async function pick(
  context: Context,
  question: Sentence,
  choices: readonly (Sentence | string)[],
): Promise<number | undefined> {
  const { io, texts } = context
  const ask = io.ask ?? io.askBesidePipe
  if (ask === undefined) return undefined
  print(context, question)
  for (const [at, choice] of choices.entries())
    io.stderr.write(wrapped(`${at + 1}) ${typeof choice === 'string' ? choice : texts.phrase(choice)}`))
  if (choices.length === 1) return (await confirmOnly(context, ask)) ? 0 : undefined
  const typed = (await ask(`[1-${choices.length}] `)).trim()
  if (typed === '') return undefined
  return /^\d+$/.test(typed) ? Number(typed) - 1 : -1
}

/**
 * Asks which counter each group of invoices belongs to, and returns the answers. Without a terminal, there are none.
 */
export async function pickEach(
  context: Context,
  question: Sentence,
  groups: readonly Sentence[],
  labels: readonly string[],
): Promise<string[]> {
  const { io, texts } = context
  const ask = io.ask ?? io.askBesidePipe
  const picked: string[] = []
  if (ask === undefined) return picked
  print(context, question)
  for (const [at, label] of labels.entries()) io.stderr.write(wrapped(`${at + 1}) ${printable(label)}`))
  for (const group of groups) {
    print(context, group)
    if (labels.length === 1 && groups.length === 1)
      return (await confirmOnly(context, ask)) ? [...labels] : []
    const prompt = labels.length === 1 ? 'settle.prompt.onlyCounter' : 'settle.prompt.counter'
    const typed = (await ask(texts.get(prompt, { max: labels.length }))).trim()
    const answer = labels.length === 1 ? yesOrNo(typed) : undefined
    if (answer === undefined) picked.push(labels[Number(typed) - 1] ?? typed)
    else picked.push(answer === 'yes' ? labels[0]! : '')
  }
  return picked
}
