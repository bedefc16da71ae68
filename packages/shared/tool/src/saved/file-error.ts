import { fill } from '../sentences.ts'
import { type Language, type ProblemCode, problemTexts } from './texts.ts'

/** One thing that is wrong with a file. */
export interface FileProblem {
  readonly code: ProblemCode
  /** The line of the problem in the file, from 1. */
  readonly line?: number | undefined
  /** The path of the wrong field, such as `members.0.peer`. An empty path stands for the whole file. */
  readonly field?: string | undefined
  /** The wrong value, shortened, as JSON. Never a secret. */
  readonly value?: string | undefined
  /** The values for the placeholders in the problem's message. */
  readonly values?: Readonly<Record<string, string | number>>
}

/** A file that a person saved cannot be used. The message is English; {@link FileError.text} has both languages. */
export class FileError extends Error {
  override readonly name = 'FileError'
  readonly code = 'FILE_INVALID'
  readonly file: string
  readonly problems: readonly FileProblem[]

  constructor(file: string, problems: readonly FileProblem[], options?: ErrorOptions) {
    super(problems.map((problem) => describe(file, problem, 'en', (text) => text)).join('\n'), options)
    this.file = file
    this.problems = problems
  }

  /**
   * Returns the message in a language, with one line for each problem.
   *
   * @param translate for the messages of a schema that has them only in English
   */
  text(language: Language, translate: (english: string) => string = (text) => text): string {
    return this.problems.map((problem) => describe(this.file, problem, language, translate)).join('\n')
  }
}

function describe(
  file: string,
  { code, line, field, value, values = {} }: FileProblem,
  language: Language,
  translate: (english: string) => string,
): string {
  const texts = problemTexts[language]
  const sentence =
    code === 'rule' ? String(values[language] ?? translate(String(values.en))) : fill(texts[code], values)
  const place = line === undefined ? file : `${file}:${line}`
  const parts = [place, field === '' ? texts.wholeFile : field, sentence].filter(Boolean)
  const text = parts.join(': ') + (value === undefined ? '' : ` (${texts.value}: ${value})`)
  // Escape control characters, because the names of fields come from the file and must not control a terminal.
  return text.replace(/\p{Cc}/gu, (control) => `\\x${control.charCodeAt(0).toString(16).padStart(2, '0')}`)
}
