import { type ChildProcess, execFile, spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import { constants, setPriority } from 'node:os'

const ERROR_OUTPUT_MAX = 500

/** Why a command has failed. */
export interface CommandFailure {
  /** `start`: the program did not start. `exit`: it ended with an error. `aborted`: the caller's signal ended it. */
  readonly cause: 'start' | 'exit' | 'aborted'
  /** The system's error code, such as `ENOENT`, or the exit code, or the name of the signal that killed the program. */
  readonly code: string
  /** The end of the program's standard error, if `keepsErrors` was set. It may contain secrets. */
  readonly errors: string
}

export interface CommandOptions {
  /** The signal whose abort kills the program and the processes that it has started. */
  readonly signal: AbortSignal
  readonly input?: string
  readonly keepsErrors?: boolean
  /** True to give the program the lowest CPU priority. */
  readonly isBackground?: boolean
}

/**
 * Runs a program that an administrator has configured, without a shell. It never rejects.
 *
 * @returns undefined if the program ended with the exit code 0
 */
export async function runUserCommand(
  [program = '', ...args]: readonly string[],
  { input, isBackground, keepsErrors, signal }: CommandOptions,
): Promise<CommandFailure | undefined> {
  const { promise, resolve } = Promise.withResolvers<Omit<CommandFailure, 'errors'> | undefined>()
  const onAbort = () => resolve({ cause: 'aborted', code: '' })
  const onError = ({ code = '' }: NodeJS.ErrnoException) => resolve({ cause: 'start', code })
  let errors = ''
  let child: ChildProcess | undefined
  if (signal.aborted) return { cause: 'aborted', code: '', errors }
  signal.addEventListener('abort', onAbort)
  try {
    // With NOTIFY_SOCKET, systemd would take the program's messages for those of the service.
    const { NOTIFY_SOCKET: _, ...env } = process.env
    child = spawn(program, args, {
      env,
      // The program leads a new process group, so that one signal also reaches its children.
      detached: process.platform !== 'win32',
      windowsHide: true,
      stdio: [input === undefined ? 'ignore' : 'pipe', 'ignore', keepsErrors ? 'pipe' : 'ignore'],
    })
    child.on('error', onError)
    // A success does not wait for the pipes to close, because a mail program may leave a child that delivers later.
    child.on('exit', (code) => code === 0 && resolve(undefined))
    child.on('close', (code, killedBy) => resolve({ cause: 'exit', code: String(killedBy ?? code) }))
    child.stderr?.on('data', (chunk) => {
      errors = `${errors}${chunk}`.slice(-ERROR_OUTPUT_MAX)
    })
    child.stdin?.on('error', () => {}).end(input)
    if (isBackground) lowerPriority(child)
  } catch (error) {
    onError(error as NodeJS.ErrnoException)
  }
  const failure = await promise
  signal.removeEventListener('abort', onAbort)
  if (failure !== undefined && child !== undefined) await killAll(child)
  // A process that hangs in the kernel survives even SIGKILL. It must not keep this process from ending.
  child?.unref()
  ;(child?.stderr as Socket | null | undefined)?.unref()
  return failure && { ...failure, errors: errors.trim() }
}

function lowerPriority({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_LOW)
  } catch {
    // The program has ended already, or a sandbox forbids the call.
  }
}

async function killAll({ exitCode, pid, signalCode }: ChildProcess): Promise<void> {
  if (pid === undefined) return
  if (process.platform === 'win32') {
    // Windows may have given the id of an ended process to another one.
    if ((exitCode ?? signalCode) !== null) return
    const args = ['/pid', String(pid), '/t', '/f']
    return new Promise((resolve) => execFile('taskkill', args, { windowsHide: true }, () => resolve()))
  }
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // No process of the group is left.
  }
}
