import { createInterface } from 'node:readline'
import { ask, askBesidePipe, askSecret, hasInput, type ProgramIo, programIo } from '@tranca/tool/program'

/** The program's access to the terminal, standard input and signals. Tests replace it. */
export interface Io extends ProgramIo {
  /** Asks the user at the terminal; undefined without a terminal. */
  readonly ask?: (question: string) => Promise<string>
  /** Asks for a secret at the terminal, without showing what is typed. */
  readonly askSecret?: (question: string) => Promise<string>
  /** Asks at the terminal while standard input is a pipe or a file. */
  readonly askBesidePipe?: (question: string) => Promise<string>
  /** Returns true if data is piped or redirected to standard input. */
  hasInput?(): Promise<boolean>
  /** Calls `listener` at each of the signals. The returned function removes the handler. */
  onSignal(signals: readonly NodeJS.Signals[], listener: (signal: NodeJS.Signals) => void): () => void
  /** Calls `listener` when standard input ends, and `onLine` for each line. The returned function stops the reading. */
  onInputEnd?(listener: () => void, onLine?: (line: string) => void): () => void
}

export function processIo(): Io {
  return {
    ...programIo(),
    ...(process.stdin.isTTY && process.stderr.isTTY ? { ask, askSecret } : {}),
    ...(process.stderr.isTTY ? { askBesidePipe } : {}),
    hasInput,
    onInputEnd(listener, onLine) {
      if (onLine) createInterface(process.stdin).on('line', onLine).on('error', listener)
      process.stdin.on('end', listener).on('error', listener).resume()
      return () => void process.stdin.destroy()
    },
    onSignal(signals, listener) {
      const heard = signals.flatMap((meant) =>
        signalsFor(meant).map((signal) => [signal, () => listener(meant)] as const),
      )
      for (const [signal, heed] of heard) process.on(signal, heed)
      return () => {
        for (const [signal, heed] of heard) process.off(signal, heed)
      }
    },
  }
}

/**
 * Returns the signals that stand for `signal` on this system.
 * Windows has no SIGTERM: there, Ctrl-Break and closing the window (SIGHUP) ask a program to stop.
 */
export function signalsFor(signal: NodeJS.Signals, platform = process.platform): readonly NodeJS.Signals[] {
  if (platform !== 'win32') return [signal]
  if (signal === 'SIGTERM') return ['SIGBREAK', 'SIGHUP']
  return signal === 'SIGHUP' ? [] : [signal]
}
