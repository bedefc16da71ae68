import { Exit } from '../exit.ts'
import { FileError } from '../saved/file-error.ts'
import { SentenceError } from '../sentences.ts'
import { excerpt } from './choice.ts'
import { refusal } from './texts.ts'

/**
 * Turns an unexpected exception of a reader or a library into a refusal. The command and the monitor show a refusal
 * after the name of the file. An error of the operating system stays as it is, because the command explains its code.
 */
export function asRefusal(error: unknown): unknown {
  const { message = String(error), syscall } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  // Known errors pass unchanged. `Exit` is thrown when a person cancels the command at a prompt.
  if ([SentenceError, FileError, Exit].some((known) => error instanceof known) || syscall) return error
  return Object.assign(refusal('unreadable', { reason: excerpt(message) }), { cause: error })
}
