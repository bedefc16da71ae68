import { once } from 'node:events'
import { fstatSync, openSync } from 'node:fs'
import { createInterface, type Interface } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { ReadStream } from 'node:tty'
import { Exit } from './exit.ts'
import { foldFor } from './fold.ts'

/** The exit code that shells report for a program that Ctrl-C has ended. */
const INTERRUPTED = 130
const SOCKET_WAIT_MS = 2_000

/**
 * Asks the user at the terminal.
 *
 * @throws Exit if there is no answer: Ctrl-C, Ctrl-D
 */
export async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  return answerOf(terminal, question)
}

/** Asks the user for a secret at the terminal, without showing what is typed. */
export async function askSecret(question: string): Promise<string> {
  process.stderr.write(foldFor(process.stderr, question))
  // Readline echoes the typed characters to its output, so it gets an output that discards them.
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() })
  const terminal = createInterface({ input: process.stdin, output: silent, terminal: true })
  try {
    return await answerOf(terminal, '')
  } finally {
    process.stderr.write('\n')
  }
}

/**
 * Asks the user at the terminal while standard input carries data. A process without a terminal gets an empty answer.
 */
export async function askBesidePipe(question: string): Promise<string> {
  let input: ReadStream
  try {
    input = new ReadStream(openSync(process.platform === 'win32' ? '\\\\.\\CONIN$' : '/dev/tty', 'r+'))
  } catch {
    return ''
  }
  return answerOf(createInterface({ input, output: process.stderr }), question).finally(() => input.destroy())
}

/**
 * Returns true if standard input has at least one byte. It waits for a pipe as long as a slow query takes, but only
 * briefly for a socket, which a parent process may leave silent.
 */
export async function hasInput(): Promise<boolean> {
  const { stdin } = process
  if (stdin.isTTY) return false
  try {
    await once(
      stdin,
      'readable',
      fstatSync(0).isSocket() ? { signal: AbortSignal.timeout(SOCKET_WAIT_MS) } : {},
    )
  } catch (error) {
    if ((error as Error).name !== 'AbortError') throw error
  }
  if (stdin.readableLength > 0) return true
  stdin.destroy()
  return false
}

async function answerOf(terminal: Interface, question: string): Promise<string> {
  // Node rejects the question after Ctrl-C or Ctrl-D, but leaves it open when the input ends.
  const closed = new Promise<never>((_, reject) => {
    // Reject only in the next turn of the event loop, because an answer without a line end arrives together with the
    // close.
    terminal.once('close', () => setImmediate(reject, new Exit(INTERRUPTED)))
  })
  closed.catch(() => {})
  try {
    const answer = terminal.question(foldFor(process.stderr, question))
    return await Promise.race([answer.catch(() => closed), closed])
  } finally {
    terminal.close()
  }
}
