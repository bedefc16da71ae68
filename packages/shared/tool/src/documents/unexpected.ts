import { Exit } from '../exit.ts'
import { FileError } from '../saved/file-error.ts'
import { SentenceError } from '../sentences.ts'
import { excerpt } from './choice.ts'
import { refusal } from './texts.ts'

/**
 * Turns an unexpected exception from reading a user's file into an error message that says the file is unreadable. The
 * command line and the web monitor show that message after the file's name. An error of the operating system is
 * returned unchanged, because the command line has its own explanations for such error codes.
 */
export function asRefusal(error: unknown): unknown {
  const { message = String(error), syscall } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  // Known errors pass unchanged. `Exit` is thrown when a person cancels the command at a prompt.
  if ([SentenceError, FileError, Exit].some((known) => error instanceof known) || syscall) return error
  return Object.assign(refusal('unreadable', { reason: excerpt(message) }), { cause: error })
}
