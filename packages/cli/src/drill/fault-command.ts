import { spawn } from 'node:child_process'
import { parseAddress } from '@tranca/client/internal'
import type { FaultCommand } from '@tranca/drill/internal/run'
import type { Io } from '../io.ts'
import { ProcessGroup } from '../process-group.ts'

const GRACE_MS = 2_000
const STDERR = 2

/**
 * Returns a function that runs the user's fault command in a shell. The command is told which member leads only through
 * environment variables. Its output goes to standard error, so that standard output has only the drill's report.
 */
export function faultCommand(line: string, timeoutMs: number, { env }: Io): FaultCommand {
  return async ({ number, leader, address }, signal) => {
    const child = spawn(line, {
      shell: true,
      // The command gets its own process group, so that a timeout also kills the programs that it has started.
      detached: process.platform !== 'win32',
      stdio: ['ignore', STDERR, STDERR],
      env: {
        ...env,
        TRANCA_LEADER: leader,
        TRANCA_LEADER_ADDRESS: address,
        TRANCA_LEADER_HOST: parseAddress(address).host,
        TRANCA_TRIAL: String(number),
      },
    })
    const { promise: ended, cancel } = endOf(child, timeoutMs, signal)
    const cause = await ended.finally(cancel)
    const isRunning = child.exitCode === null && child.signalCode === null
    if (isRunning && child.pid !== undefined) await new ProcessGroup(child.pid).end(GRACE_MS)
    return cause
  }
}

/**
 * Waits for a child process. The returned `promise` resolves with undefined after the exit code 0, and otherwise with
 * the cause of the failure, such as `timeout` or `exit 1`.
 */
function endOf(child: ReturnType<typeof spawn>, timeoutMs: number, signal: AbortSignal) {
  const { promise, resolve } = Promise.withResolvers<string | undefined>()
  const timer = setTimeout(resolve, timeoutMs, 'timeout')
  const onAbort = () => resolve('interrupted')
  signal.addEventListener('abort', onAbort)
  child.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
  child.once('exit', (code, killedBy) => resolve(code === 0 ? undefined : (killedBy ?? `exit ${code}`)))
  const cancel = () => {
    clearTimeout(timer)
    signal.removeEventListener('abort', onAbort)
  }
  return { promise, cancel }
}
