import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { constants } from 'node:os'
import type { Lock, NameScope, Session, SessionLostError } from '@tranca/client'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatDuration, parseDuration } from '../durations.ts'
import { complaint, Exit } from '../errors.ts'
import { exitCodes, SIGNAL_EXIT_BASE } from '../exit-codes.ts'
import { ProcessGroup } from '../process-group.ts'
import { lockScopeOptions } from './sequence-options.ts'

interface RunOptions extends NameScope {
  readonly ttl?: string
  readonly wait?: string
  readonly shared?: boolean
  readonly owner?: string
  readonly lockDelay?: string
  readonly grace?: string
}

/** Time between the forced end of the command and the earliest moment at which the cluster may free the lock. */
const SPARE_MS = 500
/**
 * All signals that may end a process and can be caught, and those of a terminal. None of them leaves the command
 * behind.
 */
const FORWARDED: readonly NodeJS.Signals[] = (
  [
    'SIGTERM',
    'SIGINT',
    'SIGHUP',
    'SIGQUIT',
    'SIGUSR1',
    'SIGUSR2',
    'SIGALRM',
    'SIGVTALRM',
    'SIGIO',
    'SIGPWR',
    'SIGXCPU',
    'SIGXFSZ',
    'SIGSTKFLT',
    'SIGTRAP',
    'SIGSYS',
    'SIGTSTP',
    'SIGTTIN',
    'SIGTTOU',
  ] as const
).filter((signal) => signal in constants.signals)

export function addLockRun(kit: Kit, lock: Command): void {
  const run = leaf(
    kit,
    lock,
    {
      name: 'run',
      help: 'help.lock.run',
      args: [['<names...>', 'argument.names']],
      options: [
        ['--wait <duration>', 'option.wait'],
        ['--shared', 'option.shared'],
        ['--owner <name>', 'option.owner'],
        ['--ttl <duration>', 'option.runTtl', '15s'],
        ['--lock-delay <duration>', 'option.lockDelay', '0s'],
        ['--grace <duration>', 'option.grace', '2s'],
        ...lockScopeOptions,
      ],
      shared: 'namespace',
      examples: [
        'tranca lock run month-end -- ./close-month.sh 2026-11',
        "tranca lock run jobs.nightly --wait 0s -- sh -c 'import --fence $TRANCA_TOKEN'",
        'tranca lock run stock.01 stock.02 --wait 5m --lock-delay 10s -- ./move-stock',
      ],
      exits: ['refused', 'usage', 'unreachable', 'timeout', 'lockLost', 'notExecutable', 'notFound', 'child'],
    },
    async (context, options: RunOptions, names: readonly string[]) => {
      if (kit.afterDashes.length === 0) throw complaint('noCommand')
      throw new Exit(await lockRun(context, options, names, kit.afterDashes))
    },
  )
  run.usage('[options] <names...> -- <command> [arguments...]')
}

async function lockRun(
  context: Context,
  options: RunOptions,
  names: readonly string[],
  command: readonly string[],
): Promise<number> {
  const { io, out } = context
  const ttlMs = parseDuration(options.ttl ?? '15s')
  const graceMs = parseDuration(options.grace ?? '2s')
  const lockDelayMs = parseDuration(options.lockDelay ?? '0s')
  const wait = options.wait === undefined ? {} : { waitMs: parseDuration(options.wait) }
  // The session counts as lost early enough to end the command before the cluster gives the lock to another client.
  const marginMs = graceMs + SPARE_MS
  if (marginMs * 2 > ttlMs) {
    throw complaint('ttlTooShort', {
      ttl: formatDuration(ttlMs),
      min: formatDuration(marginMs * 2),
      grace: formatDuration(graceMs),
    })
  }
  const stop = new AbortController()
  let stopSignal: NodeJS.Signals | undefined
  const quiet = io.onSignal(FORWARDED, (signal) => {
    stopSignal ??= signal
    stop.abort()
  })
  let session: Session
  let lock: Lock
  try {
    session = await context.connect({ ttlMs, marginMs, lockDelayMs, signal: stop.signal })
    try {
      lock = await session.owner(options.owner ?? context.owner).lock(names, {
        mode: options.shared ? 'shared' : 'exclusive',
        ...wait,
        signal: stop.signal,
      })
    } catch (error) {
      await session.close({ deadlineMs: context.timeoutMs })
      throw error
    }
  } catch (error) {
    if (stopSignal !== undefined) return SIGNAL_EXIT_BASE + constants.signals[stopSignal]
    throw error
  } finally {
    quiet()
  }
  const lost = watchSession(context, session, names)
  try {
    return await runChild(context, { session, lock, lost, graceMs, command })
  } finally {
    if (session.status !== 'ended') {
      // The lock ends with the session anyway, so a failed release must not hide the exit code of the command.
      const released = await lock.release().then(
        () => undefined,
        (error: Error) => error,
      )
      if (released !== undefined) {
        const ttl = formatDuration(ttlMs)
        out.warn('say.lockReleaseFailed', { names: names.join(' '), reason: released.message, ttl })
      }
      session.removeAllListeners()
      await session.close({ deadlineMs: context.timeoutMs })
    }
  }
}

function watchSession(
  context: Context,
  session: Session,
  names: readonly string[],
): Promise<SessionLostError> {
  const named = names.join(' ')
  session.on('atRisk', (remainingMs) => {
    context.out.warn('say.lockAtRisk', { names: named, remaining: formatDuration(remainingMs) })
  })
  return new Promise((resolve) => {
    session.once('lost', (error) => {
      context.out.warn('say.lockLost', { names: named, reason: error.message })
      resolve(error)
    })
  })
}

async function runChild(
  context: Context,
  run: {
    readonly session: Session
    readonly lock: Lock
    readonly lost: Promise<SessionLostError>
    readonly graceMs: number
    readonly command: readonly string[]
  },
): Promise<number> {
  const { io } = context
  const [file, ...args] = run.command
  const mark = randomUUID()
  let group: ProcessGroup | undefined
  // Before the command starts. A signal in between would end only this process, and the command would run without the
  // lock.
  const stopForwarding = io.onSignal(FORWARDED, (signal) => group?.signal(signal))
  const child = spawn(file!, args, {
    stdio: 'inherit',
    // The command gets its own process group, so that all its processes can be ended.
    detached: true,
    env: {
      ...io.env,
      TRANCA_LOCK: run.lock.names.join(','),
      TRANCA_TOKEN: String(run.lock.token),
      TRANCA_SESSION: String(run.session.id),
      TRANCA_RUN: mark,
    },
  })
  const ended = endOf(child)
  try {
    if (child.pid === undefined) return await ended
    group = new ProcessGroup(child.pid)
    const first = await Promise.race([ended, run.lost])
    // Remaining processes of the command would continue without the lock.
    await group.end(run.graceMs)
    const left = group.remaining(`TRANCA_RUN=${mark}`)
    if (left.length > 0) {
      const processes = left.map(({ pid, command }) => `${pid} (${command})`).join(', ')
      context.out.warn('say.lockRunLeft', { names: run.lock.names.join(' '), processes })
    }
    return typeof first === 'number' ? first : exitCodes.lockLost
  } finally {
    stopForwarding()
  }
}

/** The exit code, in the form that shells use. */
function endOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      resolve(error.code === 'ENOENT' ? exitCodes.notFound : exitCodes.notExecutable)
    })
    child.once('exit', (code, signal) => {
      resolve(signal === null ? (code ?? exitCodes.internal) : SIGNAL_EXIT_BASE + constants.signals[signal])
    })
  })
}
