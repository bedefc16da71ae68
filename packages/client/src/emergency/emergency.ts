import { type EventEmitter, setMaxListeners } from 'node:events'
import { dirname } from 'node:path'
import { limits as wireLimits } from '@tranca/protocol'
import {
  AbortedError,
  ClosedError,
  DeadlineError,
  RefusedError,
  SessionLostError,
  TrancaError,
} from '../errors.ts'
import type { Grant, LicenseOptions, Wanted } from '../licenses/license.ts'
import { delayMaxMs } from '../limits.ts'
import { type SessionOptions, TTL_DEFAULT_MS, within } from '../options.ts'
import { anySignal } from '../runtime/any-signal.ts'
import { type Clock, systemClock } from '../runtime/clock.ts'
import { systemRandom } from '../runtime/random.ts'
import { wallNow } from '../runtime/real-time.ts'
import type { CallOptions } from '../session/caller.ts'
import type { Session } from '../session/session.ts'
import { SessionSeries } from '../session/sessions.ts'
import { EmergencyAwareGrant } from './emergency-aware-grant.ts'
import { EmergencyDatabase, type EmergencyDatabaseOptions } from './emergency-database.ts'
import type { EmergencyNumber } from './journal.ts'
import { JournalNumbers } from './journal-numbers.ts'
import { JournalSettler } from './journal-settler.ts'
import { LocalSeats } from './local-seats.ts'
import { Memory } from './memory.ts'
import { EmergencyMode } from './mode.ts'

export interface EmergencyOptions {
  /** The vendor's public key, as PEM text. */
  readonly vendorPublicKey: string
  /**
   * The path of the file with today's emergency key. The file may be created while the program runs. Default: the
   * environment variable TRANCA_EMERGENCY.
   */
  readonly file?: string | undefined
  /**
   * The installation whose emergency keys are accepted; keys of other installations are refused. Default: the
   * installation id that this machine last got from the cluster.
   */
  readonly installationId?: string | undefined
  /**
   * The time without a response from the cluster after which emergency mode begins. It must be at least the session's
   * `ttlMs`. Default: 60 s, or `ttlMs` if that is longer.
   */
  readonly afterMs?: number
  /** The interval between checks for the emergency key file. Default: 10 s. */
  readonly lookMs?: number
  /**
   * The folder for the journals, the files in which each process of this machine records what it granted without the
   * cluster. Default: the folder of the emergency key file.
   */
  readonly journal?: string
  /**
   * The application's database. With this option, transactions of that database get numbers and locks even without the
   * cluster, and no number or lock is given out twice.
   */
  readonly database?: EmergencyDatabaseOptions
  readonly wallMs?: () => number
}

export interface EmergencyEvents {
  /**
   * Emitted when emergency mode begins, in which licenses are granted without the cluster. `until` is the time at which
   * the current emergency key expires.
   */
  emergencyBegan: [until: Date]
  /**
   * Emitted when emergency mode ends. The reason `cluster` means that the cluster responds again: either the client has
   * resumed normal work, or the cluster has refused its session. The reason `midnight` means that the day of the
   * emergency key is over.
   */
  emergencyEnded: [reason: 'cluster' | 'midnight']
  /**
   * Emitted when the cluster, after an outage, refuses to check out a license again, for example because another user
   * now has the unit. The grant's signal has already fired.
   */
  notRegranted: [grant: Grant, error: Error]
  /**
   * Emitted when a number was issued twice: a journal has it as an emergency number, and the cluster has issued it too.
   * `health` and the monitor report it too.
   */
  numberTwice: [number: EmergencyNumber]
  /**
   * Emitted when the cluster could not accept an emergency number from a journal, for example because the number
   * does not fit the sequence. The counter of that number then issues no numbers.
   */
  unsettled: [number: EmergencyNumber, error: Error]
  /**
   * Emitted when the cluster does not respond and emergency mode cannot begin, because there is no valid emergency key.
   * `problem` says what is wrong with the key.
   */
  noEmergency: [problem: string]
  /**
   * Emitted when background work has failed and will be retried: reporting emergency numbers or license usage to the
   * cluster, or binding a sequence to the database.
   */
  backgroundError: [error: unknown]
}

/** The callbacks through which emergency mode reaches its `Connector`. */
interface EmergencyHooks {
  readonly events: Pick<EventEmitter<EmergencyEvents>, 'emit'>
  onBegan(): void
  onSession(session: Session): void
  /** Waits, with a time limit, until the cluster responds or emergency mode begins. */
  wait(what: string, over: Promise<void>, signal: AbortSignal, waitedMs: number): Promise<void>
}

interface WorkByPhase<T> {
  cluster(session: Session, signal: AbortSignal): Promise<T>
  /**
   * Does the work without the cluster, in an emergency. The signal fires when the cluster responds again, or when the
   * day of the emergency key is over.
   */
  emergency(signal: AbortSignal): Promise<T>
}

/**
 * The emergency mode of one client program. It runs each call on the cluster, or locally while the cluster is
 * unreachable. When the cluster returns, it reports what was granted locally.
 */
export class Emergency {
  readonly namespace: string
  readonly wallMs: () => number
  readonly numbers: JournalNumbers
  readonly #hooks: EmergencyHooks
  readonly #clock: Clock
  readonly #memory: Memory
  readonly mode: EmergencyMode
  readonly journals: JournalSettler
  readonly database: EmergencyDatabase | undefined
  readonly grants = new Set<EmergencyAwareGrant>()
  /**
   * For each license that this process granted by itself while the cluster was down, a function that records the
   * license's release in the emergency journal (the local file of license usage).
   */
  readonly #returnWriters = new WeakMap<EmergencyAwareGrant, () => void>()
  readonly seats = new LocalSeats((owner, event) => this.journals.write(owner, event))
  readonly #closed = new AbortController()
  readonly sessions: SessionSeries
  #closing: Promise<void> | undefined

  constructor(options: SessionOptions, emergency: EmergencyOptions, front: EmergencyHooks) {
    if (options.unref) throw new RangeError('unref: true given, expected false with emergency')
    setMaxListeners(Number.POSITIVE_INFINITY, this.#closed.signal)
    this.#hooks = front
    const { namespace, client = 'client', clock = systemClock } = options
    const { vendorPublicKey, installationId, database } = emergency
    const { lookMs = 10_000, wallMs = wallNow, file = process.env.TRANCA_EMERGENCY ?? '' } = emergency
    const afterMs = emergencyAfterMs(options, emergency)
    const folder = emergency.journal ?? dirname(file)
    const onError = (error: unknown): void => {
      // Do not report the error of a lost or closed session, because the next session repeats the background work.
      if (!(error instanceof SessionLostError || error instanceof ClosedError))
        this.#hooks.events.emit('backgroundError', error)
    }
    const memory = new Memory(emergency.journal === undefined && file === '' ? undefined : folder, onError)
    const numbers = new JournalNumbers({
      namespace,
      memory,
      onTwice: (number) => this.#hooks.events.emit('numberTwice', number),
      onUnsettled: (number, error) => this.#hooks.events.emit('unsettled', number, error),
    })
    this.#clock = clock
    this.#memory = memory
    this.journals = new JournalSettler({ folder, client, namespace, numbers, wallMs, onError })
    this.database =
      database && new EmergencyDatabase(database, { clock, random: options.random ?? systemRandom }, onError)
    this.namespace = namespace
    this.numbers = numbers
    this.wallMs = wallMs
    this.mode = new EmergencyMode(
      { clock, wallMs, memory, file, vendorPublicKey, installationId, afterMs, lookMs },
      {
        takeOver: () => this.#takeOver(this.#session),
        maintain: () => this.#maintain(this.#session),
        onBegan: (until) => {
          front.onBegan()
          this.#hooks.events.emit('emergencyBegan', until)
        },
        onEnded: (reason) => this.#ended(reason),
        onNoKey: (problem) => this.#hooks.events.emit('noEmergency', problem),
        onError,
      },
    )
    this.sessions = new SessionSeries(options, (session) => this.#follow(session))
  }

  get #session(): Session {
    return this.sessions.latest
  }

  /**
   * Whether requests are served by the cluster or by emergency mode at the moment. While the status is `searching`,
   * requests wait until one of the two is ready.
   */
  get status(): 'cluster' | 'searching' | 'emergency' {
    const { phase } = this.mode
    return phase === 'returning' ? 'searching' : phase
  }

  /**
   * Checks out a license from the cluster. In an emergency, grants the license locally and at once, regardless of the
   * contract's limits.
   */
  async license(owner: string, wanted: Wanted, options: LicenseOptions): Promise<EmergencyAwareGrant> {
    const grant = await this.run('license.checkout', options, {
      cluster: async (session, signal) => {
        const taken = await session
          .owner(owner)
          .license(wanted, { ...options, deadlineMs: undefined, signal })
        return new EmergencyAwareGrant(owner, { wanted, options, grant: taken })
      },
      emergency: async () => {
        // Record the license in the emergency journal (the local file of license usage), which is later reported to the
        // cluster. An invalid value of `units` is left out, because it would make that report invalid.
        const { user, units = 1 } = options
        const isCounted = Number.isInteger(units) && units > 1 && units <= wireLimits.unitsMax
        const given = { wanted: JSON.stringify(wanted), user, ...(isCounted && { units }) }
        this.journals.write(owner, { what: 'license', ...given })
        const returned = () => this.journals.write(owner, { what: 'returned', ...given })
        const local = new EmergencyAwareGrant(owner, { wanted, options, grant: undefined, returned })
        this.#returnWriters.set(local, returned)
        return local
      },
    })
    return this.keep(grant)
  }

  /**
   * Tracks a license grant until it ends, so that the license can be checked out again after an outage of the cluster.
   */
  keep(grant: EmergencyAwareGrant): EmergencyAwareGrant {
    this.grants.add(grant)
    grant.signal.addEventListener('abort', () => this.grants.delete(grant), { once: true })
    // A license grant can arrive from the cluster after `close` has ended all other grants. End such a late grant too.
    if (this.#closed.signal.aborted) grant.end(this.#closed.signal.reason)
    return grant
  }

  /**
   * Runs the draw of a number on the cluster, or locally in an emergency. Repeats the draw if the cluster disappears or
   * returns meanwhile, except after a database error, which has ended the transaction.
   */
  draw<T>(options: CallOptions, works: WorkByPhase<T>): Promise<T> {
    let failed: Promise<never> | undefined
    const fail = (error: unknown): Promise<never> => {
      if (error instanceof TrancaError) throw error
      failed = Promise.reject(error)
      return failed
    }
    return this.run('sequence.reserve', options, {
      cluster: (session, signal) => failed ?? works.cluster(session, signal).catch(fail),
      emergency: (signal) => failed ?? works.emergency(signal).catch(fail),
    })
  }

  async unbind(name: string, options: CallOptions = {}): Promise<void> {
    const { database } = this
    if (database === undefined)
      throw new TrancaError('invalid', 'emergency.database: undefined: expected { pool, sequences }')
    await this.run('sequence.bind', options, {
      cluster: (session, signal) =>
        session.within(database.unbind(session, name), 'sequence.bind', { signal }),
      emergency: () => Promise.reject(new RefusedError('sequence.bind', 'emergencyOnly', { name })),
    })
  }

  /**
   * Stops emergency mode, ends all license grants and closes the session. A second call returns the promise of the
   * first call.
   */
  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= this.#close(options)
    return this.#closing
  }

  async #close(options: CallOptions): Promise<void> {
    this.#closed.abort(new ClosedError('the session was closed'))
    this.mode.close()
    for (const grant of this.grants) grant.end(this.#closed.signal.reason)
    await this.sessions.close(options)
  }

  /**
   * Runs `works.cluster` while the cluster is available, or `works.emergency` in an emergency, and waits while neither
   * is possible. If the work fails after the session was lost or an emergency began or ended, it is retried with the
   * function that applies then.
   */
  async run<T>(what: string, { deadlineMs, signal }: CallOptions, works: WorkByPhase<T>): Promise<T> {
    const sinceMs = this.#clock.now()
    const given = new AbortController()
    const { status } = this
    const late = () => new DeadlineError(what, deadlineMs ?? 0, this.#session.reachedLimit ?? status)
    const timer =
      deadlineMs === undefined ? undefined : this.#clock.setTimer(() => given.abort(late()), deadlineMs)
    const { signal: stop, release } = anySignal([
      this.#closed.signal,
      given.signal,
      ...(signal === undefined ? [] : [signal]),
    ])
    try {
      for (;;) {
        if (stop.aborted) throw reasonOf(what, stop)
        const { phase, moved } = this.mode
        const session = this.#session
        const until = anySignal([stop, moved])
        try {
          if (phase === 'emergency') return await works.emergency(moved)
          if (phase === 'cluster') return await works.cluster(session, until.signal)
          const over = whenAborted(until.signal)
          // The part of the call's wait limit that is already used up. Only the time of the current outage counts, and
          // not the time that the call spent in a queue while the cluster was responding.
          const waitedMs = Math.max(0, Math.min(this.#clock.now() - sinceMs, this.mode.silenceMs))
          await this.#hooks.wait(what, over, until.signal, waitedMs)
        } catch (error) {
          if (stop.aborted) throw reasonOf(what, stop)
          // If the emergency mode's phase has changed or the session was lost, the request was lost too, and the loop
          // retries it in the next phase. Throw any other error.
          if (!moved.aborted && !(error instanceof SessionLostError && session.signal.aborted)) throw error
          if (!moved.aborted) await whenAborted(until.signal)
        } finally {
          until.release()
        }
      }
    } finally {
      release()
      if (timer !== undefined) this.#clock.clearTimer(timer)
    }
  }

  #follow(session: Session): void {
    const answered = (): void => {
      if (session.status === 'live') this.mode.answered()
    }
    session.opened().then(answered, (error: unknown) => {
      // If the cluster refuses to open the session, then the cluster is reachable, so no emergency may begin. Other
      // errors need no handling in this callback.
      if (!(error instanceof RefusedError)) return
      this.#endLicenses(error)
      this.mode.refused()
    })
    // The cluster has refused a session because the credential has too many. The cluster is therefore reachable, so
    // restart the timer that starts emergency mode when the cluster does not answer.
    session.on('limitReached', () => {
      this.mode.refused()
      this.mode.silent()
    })
    session.on('resumed', answered)
    session.on('uncertain', () => this.mode.silent())
    session.on('lost', () => this.mode.lost())
    this.mode.silent()
    this.#hooks.onSession(session)
  }

  /**
   * Resumes normal work when the cluster responds again. First reports the numbers and the license usage of the
   * emergency, then checks out the held licenses again, and stores the installation id.
   */
  async #takeOver(session: Session): Promise<void> {
    await this.journals.takeOver(session)
    await this.database?.takeOver(session)
    await this.#takeAnew(session)
    await this.#rememberInstallation(session)
  }

  async #maintain(session: Session): Promise<void> {
    await Promise.all([this.journals.maintain(session), this.database?.maintain(session)])
    // Ask for the installation id again while it is unknown, because the cluster may get its first license key later.
    if (this.#memory.installationId === undefined) await this.#rememberInstallation(session)
  }

  async #rememberInstallation(session: Session): Promise<void> {
    try {
      this.#memory.installationId = (await session.request({ op: 'license.validity' })).installationId
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.#hooks.events.emit('backgroundError', error)
    }
  }

  #ended(reason: 'cluster' | 'midnight'): void {
    if (reason === 'midnight') this.#endLicenses(new RefusedError('license.checkout', 'expired', {}))
    else this.seats.clear()
    this.#hooks.events.emit('emergencyEnded', reason)
  }

  /**
   * Ends all licenses and emergency seats. For those that this process granted while the cluster was down, a release is
   * written to the emergency journal (the local file of license usage). They would otherwise count as used until that
   * file is reported to the cluster.
   */
  #endLicenses(reason: RefusedError): void {
    try {
      this.seats.releaseAll()
      for (const grant of this.grants) if (grant.status === 'emergency') this.#returnWriters.get(grant)?.()
    } catch (error) {
      this.#hooks.events.emit('backgroundError', error)
    }
    for (const grant of this.grants) grant.end(reason)
  }

  async #takeAnew(session: Session): Promise<void> {
    const takeAnew = async (grant: EmergencyAwareGrant): Promise<void> => {
      try {
        await grant.takeAnew(session)
      } catch (error) {
        if (!(error instanceof RefusedError)) throw error
        grant.end(error)
        this.#hooks.events.emit('notRegranted', grant.view!, error)
      }
    }
    await Promise.all([...this.grants].map(takeAnew))
  }
}

/**
 * Returns the validated option `emergency.afterMs`, the time without a response after which emergency mode begins. It
 * must be at least `ttlMs`, because the sessions of other programs keep their locks and licenses for that long.
 *
 * @throws RangeError if the option is out of range
 */
export function emergencyAfterMs(
  { ttlMs = TTL_DEFAULT_MS }: SessionOptions,
  { afterMs = Math.max(60_000, ttlMs) }: EmergencyOptions,
): number {
  return within('emergency.afterMs', afterMs, ttlMs, delayMaxMs)
}

function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

function reasonOf(what: string, { reason }: AbortSignal): Error {
  const isOwn = reason instanceof DeadlineError || reason instanceof ClosedError
  return isOwn ? reason : new AbortedError(what, reason)
}
