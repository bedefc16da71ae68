import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { constants } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { type Lock, RefusedError, type Session } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import type { Kit } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatDuration, parseDuration } from '../durations.ts'
import { complaint, Exit } from '../errors.ts'
import { exitCodes, SIGNAL_EXIT_BASE } from '../exit-codes.ts'
import { type LockKeeper, queueKeeper } from '../lock-keeper.ts'
import { throughOutages } from '../lock-wait.ts'
import { refuseUnnamedNamespace } from '../numbering/other-namespaces.ts'
import { ProcessGroup, type Remaining } from '../process-group.ts'
import { Watchdog } from '../watchdog.ts'
import { lockLeaf } from './lock-names.ts'

interface RunOptions {
  readonly ttl?: string
  readonly wait?: string
  readonly shared?: boolean
  readonly owner?: string
  readonly lockDelay?: string
  readonly grace?: string
  readonly atLeast?: string
  readonly skipIfHeld?: boolean
}

/** The refusals which say that somebody else has the lock. */
const HELD: ReadonlySet<string> = new Set(['held', 'lockDelay', 'timeout'])

/** Time between the forced end of the command and the earliest moment at which the cluster may free the lock. */
const SPARE_MS = 500
/**
 * The signals that `lock run` passes on to its command.
 * They include all catchable ones that would end or stop `lock run`, and so leave the command running without the lock.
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
  const run = lockLeaf(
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
        ['--at-least <duration>', 'option.atLeast'],
        ['--skip-if-held', 'option.skipIfHeld'],
      ],
      shared: 'namespace',
      examples: [
        'tranca lock run month-end -- ./close-month.sh 2026-11',
        "tranca lock run jobs.nightly --wait 0s -- sh -c 'import --fence $TRANCA_TOKEN'",
        'tranca lock run stock.01 stock.02 --wait 5m --lock-delay 10s -- ./move-stock',
        'tranca lock run nightly --at-least 5m --skip-if-held -- ./nightly.sh',
      ],
      exits: ['refused', 'usage', 'unreachable', 'timeout', 'lockLost', 'notExecutable', 'notFound', 'child'],
    },
    async (context, options: RunOptions, names: readonly string[]) => {
      if (kit.afterDashes.length === 0) throw complaint('noCommand')
      throw new Exit(await lockRun(context, options, names, kit.afterDashes))
    },
  )
  run
    .summary(run.description())
    .description(`${run.description()}. ${kit.texts.get('help.lock.runTerminal')}`)
  run.usage('[options] <names...> -- <command> [arguments...]')
}

interface Times {
  readonly ttlMs: number
  readonly marginMs: number
  readonly graceMs: number
  readonly lockDelayMs: number
  /** How long to wait for the lock. -1 means no limit. */
  readonly waitMs: number
  readonly atLeastMs: number | undefined
  readonly isScheduled: boolean
}

function timesOf(options: RunOptions): Times {
  const ttlMs = parseDuration(options.ttl ?? '15s')
  const graceMs = parseDuration(options.grace ?? '2s')
  const lockDelayMs = parseDuration(options.lockDelay ?? '0s')
  const atLeastMs = options.atLeast === undefined ? undefined : parseDuration(options.atLeast)
  // A scheduled job does not wait by default: it would get the lock after another server's run, and run a second time.
  const isScheduled = atLeastMs !== undefined || options.skipIfHeld === true
  if (isScheduled && options.shared) {
    throw complaint('sharedJob', { flag: atLeastMs === undefined ? '--skip-if-held' : '--at-least' })
  }
  const waitMs = options.wait === undefined ? (isScheduled ? 0 : -1) : parseDuration(options.wait)
  // The session counts as lost early enough to end the command before the cluster gives the lock to another client.
  const marginMs = graceMs + SPARE_MS
  if (marginMs * 2 > ttlMs) {
    throw complaint('ttlTooShort', {
      ttl: formatDuration(ttlMs),
      min: formatDuration(marginMs * 2),
      grace: formatDuration(graceMs),
    })
  }
  const { ttlMinMs, minLifeMaxMs } = wireLimits
  if (atLeastMs !== undefined && (atLeastMs < ttlMinMs || atLeastMs > minLifeMaxMs)) {
    const range = { min: formatDuration(ttlMinMs), max: formatDuration(minLifeMaxMs) }
    throw complaint('notBetween', { flag: '--at-least', value: formatDuration(atLeastMs), ...range })
  }
  return { ttlMs, marginMs, graceMs, lockDelayMs, waitMs, atLeastMs, isScheduled }
}

interface Held {
  readonly session: Session
  readonly lock: Lock
  readonly keeper: LockKeeper | undefined
}

async function lockRun(
  context: Context,
  options: RunOptions,
  names: readonly string[],
  command: readonly string[],
): Promise<number> {
  const { io, out, timeoutMs } = context
  const times = timesOf(options)
  const stop = new AbortController()
  let stopSignal: NodeJS.Signals | undefined
  const quiet = io.onSignal(FORWARDED, (signal) => {
    stopSignal ??= signal
    stop.abort()
  })
  let held: Held
  try {
    const { signal } = stop
    await refuseUnnamedNamespace(context, signal)
    const attempt = (waitMs: number) => acquire(context, options, names, { ...times, waitMs, signal })
    const onOutage = () => out.warn('say.lockWaitsOn', { names: names.join(' ') })
    // A scheduled job does not try again after an outage, because another server may have run it meanwhile.
    held = await (times.isScheduled
      ? attempt(times.waitMs)
      : throughOutages(attempt, { waitMs: times.waitMs, signal, onOutage }))
  } catch (error) {
    if (stopSignal !== undefined) return SIGNAL_EXIT_BASE + constants.signals[stopSignal]
    if (options.skipIfHeld && error instanceof RefusedError && HELD.has(error.code)) return exitCodes.ok
    throw error
  } finally {
    quiet()
  }
  const { session, lock, keeper } = held
  const keptUntilMs = performance.now() + (times.atLeastMs ?? 0)
  session.on('atRisk', (remainingMs) => {
    out.warn('say.lockAtRisk', { names: names.join(' '), remaining: formatDuration(remainingMs) })
  })
  try {
    const outcome = await runChild(context, held, times.graceMs, command)
    if (outcome === undefined) {
      // After a forced release, also end the session that keeps the lock for `--at-least`. If this fails, it expires.
      if (lock.lossReason === 'forced') await keeper?.close().catch(() => undefined)
      return exitCodes.lockLost
    }
    const { code, hasStarted } = outcome
    // If the command did not start, give up the time of `--at-least`, so that another server can run the job.
    if (!hasStarted) await keeper?.close().catch(() => undefined)
    else if (keeper?.isBehindOthers && lock.isHeld)
      return await delay(Math.max(0, keptUntilMs - performance.now()), code)
    return (await release(context, lock, times.ttlMs)) ? code : exitCodes.lockLost
  } finally {
    session.removeAllListeners()
    if (session.status !== 'ended') await session.close({ deadlineMs: timeoutMs })
  }
}

async function acquire(
  context: Context,
  options: RunOptions,
  names: readonly string[],
  { ttlMs, marginMs, lockDelayMs, waitMs, atLeastMs, signal }: Times & { readonly signal: AbortSignal },
): Promise<Held> {
  const owner = options.owner ?? context.owner
  const mode = options.shared ? 'shared' : 'exclusive'
  const session = await context.connect({ ttlMs, marginMs, lockDelayMs, signal })
  try {
    // A re-entrant lock without hints is also granted at feature level 9, so this works while members are being upgraded.
    const lock = await session
      .owner(owner)
      .lock(names, { mode, waitMs, signal, reentrant: true, within: null })
    const locks = names.map((name) => ({ name, mode }) as const)
    const keeper =
      atLeastMs === undefined ? undefined : await queueKeeper(context, { owner, locks }, atLeastMs)
    signal.throwIfAborted()
    return { session, lock, keeper }
  } catch (error) {
    await session.close({ deadlineMs: context.timeoutMs })
    throw error
  }
}

/** Releases the lock. Returns true if it was held until the command ended. */
async function release({ out }: Context, lock: Lock, ttlMs: number): Promise<boolean> {
  const wasGuaranteed = lock.isHeld
  try {
    await lock.release()
    return true
  } catch (error) {
    const said = { names: lock.names.join(' '), reason: (error as Error).message }
    // A release that only got no answer is harmless: the lock was held to the end, and expires with the session.
    const wasHeld = wasGuaranteed && !(error instanceof RefusedError && error.code === 'notHolder')
    if (wasHeld) out.warn('say.lockReleaseFailed', { ...said, ttl: formatDuration(ttlMs) })
    else out.warn('say.lockLostAtEnd', said)
    return wasHeld
  }
}

/** Runs the user's command under the lock. Returns its exit code, or undefined if the lock was lost. */
async function runChild(
  { io, out, texts }: Context,
  { session, lock }: Held,
  graceMs: number,
  [file, ...args]: readonly string[],
): Promise<{ readonly code: number; readonly hasStarted: boolean } | undefined> {
  const names = lock.names.join(' ')
  const sayLost = (): undefined => {
    if (!lock.signal.aborted) return void out.warn('say.lockRunStalled', { names })
    out.warn('say.lockLost', { names, reason: printable(texts.phrase(lock.signal.reason.message)) })
  }
  if (lock.signal.aborted) return sayLost()
  const run = randomUUID()
  const mark = `TRANCA_RUN=${run}`
  const watchdog = new Watchdog(mark, graceMs, () => session.remainingMs)
  const loss = AbortSignal.any([lock.signal, watchdog.overdue])
  const lost = once(loss, 'abort')
  loss.addEventListener('abort', sayLost)
  let group: ProcessGroup | undefined
  // Catch signals before the command starts.
  // Otherwise one could end this process, and leave the command without the lock.
  const stopForwarding = io.onSignal(FORWARDED, (signal) => group?.signal(signal))
  try {
    let child: ChildProcess
    try {
      child = spawn(file!, args, {
        stdio: 'inherit',
        // The command gets its own process group, so that all its processes can be ended.
        detached: true,
        env: {
          ...io.env,
          TRANCA_LOCK: lock.names.join(','),
          TRANCA_TOKEN: String(lock.token),
          TRANCA_SESSION: String(session.id),
          TRANCA_RUN: run,
        },
      })
      if (child.pid === undefined) throw (await once(child, 'error'))[0]
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      const isAbsent = code === 'ENOENT'
      out.warn(isAbsent ? 'say.commandNotFound' : 'say.commandNotStarted', {
        command: printable(file!),
        code,
      })
      if (process.platform === 'win32') out.warn('say.commandNeedsCmd')
      return { code: isAbsent ? exitCodes.notFound : exitCodes.notExecutable, hasStarted: false }
    }
    watchdog.watch(child.pid)
    group = new ProcessGroup(child.pid)
    const ended = endOf(child)
    await Promise.race([ended, lost])
    // Give the command's remaining processes the grace time to end, because they may still be writing its output.
    const late = (await group.endsWithin(graceMs, loss)) || loss.aborted ? [] : group.remaining()
    if (late.length > 0) {
      out.warn('say.lockRunStopsRest', { grace: formatDuration(graceMs), processes: listOf(late) })
    }
    watchdog.leaveOnlyForce()
    // End the remaining processes, which would go on without the lock. Daemons are ended only if the lock was lost.
    await group.end(graceMs, loss.aborted ? mark : undefined)
    const left = group.remaining(mark)
    if (left.length > 0) out.warn('say.lockRunLeft', { names, processes: listOf(left) })
    return loss.aborted ? undefined : { code: await ended, hasStarted: true }
  } finally {
    watchdog.dismiss()
    stopForwarding()
    loss.removeEventListener('abort', sayLost)
  }
}

function listOf(processes: readonly Remaining[]): string {
  return processes.map(({ pid, command }) => `${pid} (${printable(command)})`).join(', ')
}

/** Waits for a child process, and returns its exit code as a shell would: 128 plus the number after a signal. */
function endOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => {
      resolve(signal === null ? (code ?? exitCodes.internal) : SIGNAL_EXIT_BASE + constants.signals[signal])
    })
  })
}
