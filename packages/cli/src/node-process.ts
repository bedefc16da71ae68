import { userInfo } from 'node:os'
import { complaint, failed } from './errors.ts'
import type { Io } from './io.ts'

/** What does not end a member, and does not open a debugger in it. Node's own doing for SIGUSR1 is to open one. */
const ignored: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGIO']

/** A process that must stop is gone after this, whatever its log and its standard error do. */
const EXIT_MS = 1_000

export interface NodeProcess {
  /** Resolves with the first error that nobody has caught. */
  readonly crashed: Promise<Error>
  /** The command has ended: nothing that still waits to be written keeps the process. */
  done(): void
}

/** The process around a member. Who else heeds one of these signals still does. */
export function nodeProcess(io: Io): NodeProcess {
  const heedSignals = io.onSignal(ignored, () => {})
  let report: (error: Error) => void = () => {}
  const crashed = new Promise<Error>((resolve) => {
    report = resolve
  })
  const uncaught = (error: unknown) => {
    process.exitCode = 6
    leaveSoon(6)
    report(error instanceof Error ? error : new Error(String(error)))
  }
  process.on('uncaughtException', uncaught)
  // Its reader may have stopped reading: words for people must not hold the process.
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

/** From here on this process is that user, with the group of the same name; of root's rights nothing is left. */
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

/** With the exit code that is set by then. */
function leaveSoon(code: number | undefined): void {
  // An explicit undefined would mean 0, and systemd leaves a member that ends with 0 where it is.
  setTimeout(() => process.exit(code ?? process.exitCode), EXIT_MS).unref()
}

function unblock(stream: NodeJS.WriteStream): void {
  stream.on('error', () => {})
  const { _handle } = stream as unknown as { _handle?: { setBlocking?(isBlocking: boolean): number } }
  _handle?.setBlocking?.(false)
}
