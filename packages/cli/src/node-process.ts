import { userInfo } from 'node:os'
import { complaint, failed } from './errors.ts'
import type { Io } from './io.ts'

/** The signals that must not end a member. For SIGUSR1, Node would otherwise open a debugger. */
const ignored: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGIO']

/** How long a stopping process may wait for its log and standard error before it exits anyway. */
const EXIT_MS = 1_000

export interface NodeProcess {
  /** Resolves with the first error that nobody has caught. */
  readonly crashed: Promise<Error>
  /** Removes the handlers, and makes the process exit soon, even if output still waits to be written. */
  done(): void
}

/** Prepares this process to run a member: stray signals no longer end it, and uncaught errors are reported. */
export function nodeProcess(io: Io): NodeProcess {
  const heedSignals = io.onSignal(ignored, () => {})
  const { promise: crashed, resolve: report } = Promise.withResolvers<Error>()
  const uncaught = (error: unknown) => {
    process.exitCode = 6
    leaveSoon(6)
    report(error instanceof Error ? error : new Error(String(error)))
  }
  process.on('uncaughtException', uncaught)
  // Make standard error non-blocking, so that a reader that has stopped cannot stall the member.
  unblock(process.stderr)
  return {
    crashed,
    done() {
      heedSignals()
      process.off('uncaughtException', uncaught)
      leaveSoon(undefined)
    },
  }
}

/** Switches this process to a user and the group of the same name, and gives up all of root's rights. */
export function becomeUser(name: string): void {
  if (process.getuid?.() !== 0) throw complaint('onlyRootSwitches', { name })
  try {
    const { initgroups } = process as unknown as { initgroups(user: string, group: string): void }
    initgroups(name, name)
    process.setgid!(name)
    process.setuid!(name)
    // Programs that the member starts, such as that of `backup.command`, look for their credentials in HOME.
    process.env.HOME = userInfo().homedir
  } catch (error) {
    throw failed(`--user ${name}`, error)
  }
}

/** Exits after a short delay, with `code` or else with the `process.exitCode` of that moment. */
function leaveSoon(code: number | undefined): void {
  // `process.exit(undefined)` would exit with 0, after which systemd does not restart the member.
  setTimeout(() => process.exit(code ?? process.exitCode), EXIT_MS).unref()
}

function unblock(stream: NodeJS.WriteStream): void {
  stream.on('error', () => {})
  const { _handle } = stream as unknown as { _handle?: { setBlocking?(isBlocking: boolean): number } }
  _handle?.setBlocking?.(false)
}
