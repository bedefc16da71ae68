import { FileError } from '@tranca/tool/saved-text'
import { type Saying, Sentence, SentenceError } from '@tranca/tool/sentences'
import { say, type texts } from './texts/complaints.ts'

export { Exit } from '@tranca/tool/program'

/** An error that the command reports to its user, such as a wrong option or a problem on this machine. */
export class CliError extends SentenceError {
  /** The error's stable code. It is `USAGE`, unless the catalog has a separate text under `cause.CODE`. */
  readonly code: string
  readonly detail: Readonly<Record<string, unknown>>

  constructor(code: string, message: Sentence | string, detail: Readonly<Record<string, unknown>> = {}) {
    super(message)
    this.name = 'CliError'
    this.code = code
    this.detail = detail
  }
}

/** Returns an error for a wrong use of the command. A plain string must be in the user's language already. */
export function usage(text: Sentence | string): CliError {
  const message = typeof text === 'string' ? readable(text) : text
  return new CliError('USAGE', message, { message: String(message) })
}

/** Returns a usage error with a text from `texts/complaints.ts`. */
export const complaint: Saying<typeof texts, CliError> = (code, ...values) => usage(say(code, ...values))

/** Returns a usage error that names an option or file, and why it cannot be used. */
export function failed(subject: string, error: unknown): CliError {
  return usage(sentenceOf(error).map((reason) => `${subject}: ${reason}`))
}

const systemCodes = ['ENOENT', 'EEXIST', 'EACCES', 'EPERM', 'EISDIR', 'ENOTDIR', 'ENOSPC'] as const

/**
 * Returns any error's message as a translatable sentence.
 * If the message only adds a prefix to its cause's, the cause's sentence is used after that prefix.
 */
export function sentenceOf(error: unknown): Sentence {
  const { message, cause, code } = (
    error instanceof Error ? error : new Error(String(error))
  ) as NodeJS.ErrnoException
  if (error instanceof SentenceError && error.sentence !== undefined) return error.sentence
  if (error instanceof FileError) return new Sentence(error.code, {}, (...how) => error.text(...how))
  const system = systemCodes.find((each) => each === code && message.startsWith(`${each}: `))
  if (system !== undefined) return say(system)
  if (cause instanceof Error && `: ${message}`.endsWith(`: ${cause.message}`))
    return sentenceOf(cause).map((reason) => message.slice(0, -cause.message.length) + reason)
  return new Sentence(code ?? '', {}, (_, translate) => translate(readable(message)))
}

/** Returns the error for an unknown member's name. It lists the valid names. */
export function unknownMember(node: string, members: readonly { readonly name: string }[]): CliError {
  const names = members.map(({ name }) => name).join(', ')
  return new CliError('unknownMember', `no member is named '${node}'`, { id: node, names })
}

/** Shortens an error message for people: removes a system error's code and call, and a YAML error's source excerpt. */
function readable(text: string): string {
  return text
    .replace(/( at line \d+, column \d+):\n[\s\S]*$/, '$1')
    .replace(/\bE[A-Z]{3,}: ([^,:]+), \w+(?: '[^']*')?(?: -> '[^']*')?$/, '$1')
}
