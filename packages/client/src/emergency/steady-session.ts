import { EventEmitter } from 'node:events'
import { dirname } from 'node:path'
import { anySignal } from '../any-signal.ts'
import type { CallOptions } from '../caller.ts'
import { type Clock, systemClock } from '../clock.ts'
import {
  AbortedError,
  ClosedError,
  DeadlineError,
  RefusedError,
  SessionLostError,
  TrancaError,
} from '../errors.ts'
import { delayMaxMs } from '../limits.ts'
import { type SessionOptions, TTL_DEFAULT_MS, within } from '../options.ts'
import { systemRandom } from '../random.ts'
import type { Session } from '../session.ts'
import { Sessions } from '../sessions.ts'
import { EmergencyDatabase, type EmergencyDatabaseOptions } from './emergency-database.ts'
import type { Fallback } from './fallback.ts'
import { FallbackNumbers } from './fallback-numbers.ts'
import type { EmergencyNumber } from './journal.ts'
import { JournalSettler } from './journal-settler.ts'
import { Memory } from './memory.ts'
import { EmergencyMode } from './mode.ts'
import type { SteadyGrant } from './steady-grant.ts'
import { SteadyOwner, type SteadyPorts } from './steady-owner.ts'

export interface EmergencyOptions {
  /** The vendor's public key, as PEM text. */
  readonly vendorPublicKey: string
  /** File with today's emergency key, which may come while the program runs. Default: TRANCA_EMERGENCY. */
  readonly file?: string | undefined
  /** Keys of other installations are not accepted. Default: the installation of the cluster, as this machine saw it last. */
  readonly installationId?: string | undefined
  /**
   * Emergency mode begins when no member has answered for this time: at least the session's `ttlMs`. Default 60 s, or
   * `ttlMs` if that is longer.
   */
  readonly afterMs?: number
  /** How often the file is looked for. Default 10 s. */
  readonly lookMs?: number
  /** Folder for the journals of all processes of this machine. Default: that of the file. */
  readonly journal?: string
  /** The application's database. With it, {@link SteadyOwner.transaction} gives numbers and locks that are never doubled. */
  readonly database?: EmergencyDatabaseOptions
  /** For `number` and `withLock`, which are refused as `emergencyOnly` without it. It is safe only if the cluster is down. */
  readonly fallback?: Fallback
  readonly wallMs?: () => number
}

export interface SteadyEvents {
  /** Licenses are granted without the cluster. */
  emergencyBegan: [until: Date]
  /** `cluster`: it is back, all numbers are settled, and the grants were taken anew. `midnight`: the key's day is over. */
  emergencyEnded: [reason: 'cluster' | 'midnight']
  /** The cluster refused to take a grant over: somebody else has the unit now. The grant's signal has fired. */
  notRegranted: [grant: SteadyGrant, error: Error]
  /** The number was issued twice, by the fallback and by the cluster. `health` and the monitor report it, too. */
  numberTwice: [number: EmergencyNumber]
  /** The number could not be settled, for example because it does not fit the sequence. Its counter gives no number. */
  unsettled: [number: EmergencyNumber, error: Error]
  /** Nobody answers, and there is no key that allows to go on. */
  noEmergency: [problem: string]
  /** Work in the background has failed, and is tried again: a settlement, a report of usage, the binding of a sequence. */
  backgroundError: [error: unknown]
}

/**
 * Licenses, locks and numbers of a program that must go on without the cluster, for one day and with the vendor's
 * permission. It holds one session after another.
 *
 * ```ts
 * const erp = await connect({
 *   addresses, namespace: 'production',
 *   emergency: { vendorPublicKey, database: { pool, sequences: ['nf'] } },
 * })
 * const grant = await erp.owner('u1').license('fiscal', { user: 'ana' }) // grant.status: 'emergency' without a cluster
 * ```
 */
export class SteadySession extends EventEmitter<SteadyEvents> {
  readonly #clock: Clock
  readonly #memory: Memory
  readonly #mode: EmergencyMode
  readonly #journals: JournalSettler
  readonly #database: EmergencyDatabase | undefined
  readonly #ports: SteadyPorts
  readonly #grants = new Set<SteadyGrant>()
  readonly #closed = new AbortController()
  readonly #sessions: Sessions
  #closing: Promise<void> | undefined

  constructor(options: SessionOptions, emergency: EmergencyOptions) {
    super()
    const { namespace, client = 'client', clock = systemClock } = options
    const { vendorPublicKey, installationId, database, fallback } = emergency
    const {
      lookMs = 10_000,
      wallMs = () => Date.now(),
      file = process.env.TRANCA_EMERGENCY ?? '',
    } = emergency
    const afterMs = emergencyAfterMs(options, emergency)
    const folder = emergency.journal ?? dirname(file)
    const onError = (error: unknown): void => {
      // The next session does the work again.
      if (!(error instanceof SessionLostError || error instanceof ClosedError))
        this.emit('backgroundError', error)
    }
    const memory = new Memory(emergency.journal === undefined && file === '' ? undefined : folder, onError)
    const numbers = new FallbackNumbers({
      ...{ fallback, namespace, memory, wallMs },
      onTwice: (number) => this.emit('numberTwice', number),
      onUnsettled: (number, error) => this.emit('unsettled', number, error),
    })
    this.#clock = clock
    this.#memory = memory
    this.#journals = new JournalSettler({ folder, client, namespace, numbers, wallMs, onError })
    this.#database =
      database && new EmergencyDatabase(database, { clock, random: options.random ?? systemRandom }, onError)
    this.#ports = {
      ...{ namespace, numbers, wallMs },
      database: () => this.#mustHaveDatabase(),
      write: (owner, given) => this.#journals.write(owner, given),
      run: (what, callOptions, works) => this.#run(what, callOptions, works),
      keep: (grant) => this.#keep(grant),
    }
    const hasFallback = fallback !== undefined
    this.#mode = new EmergencyMode(
      { clock, wallMs, memory, file, vendorPublicKey, installationId, afterMs, lookMs, hasFallback },
      {
        // A fallback that can begin again loses nothing by an end, so each start ends it.
        takeOver: (wasAway) => this.#takeOver(this.#session, wasAway || fallback?.begin !== undefined),
        maintain: () => this.#maintain(this.#session),
        onBegan: (until) => {
          // At once: later, the cluster may be back and another process may have ended the fallback.
          if (hasFallback) numbers.open('emergency', this.#mode.moved).catch(onError)
          this.emit('emergencyBegan', until)
        },
        onEnded: (reason) => this.#ended(reason),
        onNoKey: (problem) => this.emit('noEmergency', problem),
        onError,
      },
    )
    this.#sessions = new Sessions(options, (session) => this.#follow(session))
    this.#mode.silent()
  }

  get #session(): Session {
    return this.#sessions.latest
  }

  /** `searching`: requests wait for the cluster, or for the emergency. */
  get status(): 'cluster' | 'searching' | 'emergency' {
    const { phase } = this.#mode
    return phase === 'returning' ? 'searching' : phase
  }

  /** The session of the moment, for everything else; it ends with the next outage. */
  get session(): Session | undefined {
    return this.#mode.phase === 'cluster' ? this.#session : undefined
  }

  /** A user or thread. */
  owner(name: string): SteadyOwner {
    return new SteadyOwner(name, this.#ports)
  }

  /**
   * Lets programs draw from a sequence outside of the database again, and ends its emergency numbers. First take it out of
   * `database.sequences` in all programs, because they would bind it again.
   */
  async unbind(name: string, options: CallOptions = {}): Promise<void> {
    const database = this.#mustHaveDatabase()
    await this.#run('sequence.bind', options, {
      cluster: (session, signal) =>
        session.within(database.unbind(session, name), 'sequence.bind', { signal }),
      emergency: () => Promise.reject(new RefusedError('sequence.bind', 'emergencyOnly', { name })),
    })
  }

  /** Resolves when requests are answered, by the cluster or without it. */
  ready(options: CallOptions = {}): Promise<void> {
    return this.#run('connect', options, { cluster: async () => undefined, emergency: async () => undefined })
  }

  /** A second call waits for the first one. */
  close(options: CallOptions = {}): Promise<void> {
    this.#closing ??= this.#close(options)
    return this.#closing
  }

  async #close(options: CallOptions): Promise<void> {
    this.#closed.abort(new ClosedError('the session was closed'))
    this.#mode.close()
    for (const grant of this.#grants) grant.end(this.#closed.signal.reason)
    await this.#sessions.close(options)
  }

  /** Does the work where it is possible now, and again elsewhere if that place goes away in between. */
  async #run<T>(
    what: string,
    { deadlineMs, signal }: CallOptions,
    works: {
      readonly cluster: (session: Session, signal: AbortSignal) => Promise<T>
      /** The signal fires when the cluster is back, or the day is over. */
      readonly emergency: (signal: AbortSignal) => Promise<T>
    },
  ): Promise<T> {
    const given = new AbortController()
    const late = new DeadlineError(what, deadlineMs ?? 0, this.status)
    const timer =
      deadlineMs === undefined ? undefined : this.#clock.setTimer(() => given.abort(late), deadlineMs)
    const { signal: stop, release } = anySignal([
      this.#closed.signal,
      given.signal,
      ...(signal === undefined ? [] : [signal]),
    ])
    try {
      for (;;) {
        if (stop.aborted) throw reasonOf(what, stop)
        const { phase, moved } = this.#mode
        const until = anySignal([stop, moved])
        try {
          if (phase === 'emergency') return await works.emergency(moved)
          if (phase === 'cluster') return await works.cluster(this.#session, until.signal)
          await whenAborted(until.signal)
        } catch (error) {
          if (stop.aborted) throw reasonOf(what, stop)
          // The place went away, and with it what was asked for. The next one is asked.
          if (!moved.aborted && !(error instanceof SessionLostError)) throw error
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

  #mustHaveDatabase(): EmergencyDatabase {
    if (this.#database !== undefined) return this.#database
    throw new TrancaError('invalid', 'emergency.database: undefined: expected { pool, sequences }')
  }

  #keep(grant: SteadyGrant): void {
    this.#grants.add(grant)
    grant.signal.addEventListener('abort', () => this.#grants.delete(grant), { once: true })
  }

  #follow(session: Session): void {
    const answered = (): void => {
      if (session.status === 'live') this.#mode.answered()
    }
    session.opened().then(answered, (error: unknown) => {
      // The cluster refuses this program: it is there, and no emergency.
      if (!(error instanceof RefusedError)) return
      this.#closed.abort(error)
      this.#sessions.stop()
      this.#mode.close()
    })
    session.on('resumed', answered)
    session.on('uncertain', () => this.#mode.silent())
    session.on('lost', () => this.#mode.lost())
  }

  /** The cluster answers: first what was done without it, and then everything else. */
  async #takeOver(session: Session, mustEnd: boolean): Promise<void> {
    await this.#journals.takeOver(session, mustEnd)
    await this.#database?.takeOver(session)
    await this.#takeAnew(session)
    await this.#rememberInstallation(session)
  }

  async #maintain(session: Session): Promise<void> {
    await Promise.all([this.#journals.maintain(session), this.#database?.maintain(session)])
    // The cluster may get its first key later.
    if (this.#memory.installationId === undefined) await this.#rememberInstallation(session)
  }

  async #rememberInstallation(session: Session): Promise<void> {
    try {
      this.#memory.installationId = (await session.request({ op: 'license.validity' })).installationId
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      this.emit('backgroundError', error)
    }
  }

  #ended(reason: 'cluster' | 'midnight'): void {
    const over = new RefusedError('license.checkout', 'expired', {})
    if (reason === 'midnight') for (const grant of this.#grants) grant.end(over)
    this.emit('emergencyEnded', reason)
  }

  async #takeAnew(session: Session): Promise<void> {
    const takeAnew = async (grant: SteadyGrant): Promise<void> => {
      try {
        await grant.takeAnew(session)
      } catch (error) {
        if (!(error instanceof RefusedError)) throw error
        grant.end(error)
        this.emit('notRegranted', grant, error)
      }
    }
    await Promise.all([...this.#grants].map(takeAnew))
  }
}

/**
 * Sessions of other programs hold their locks until their time to live is over. If the emergency began before that, two could
 * have the same lock: one from the cluster, and one from the fallback.
 *
 * @throws RangeError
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
  const isOwn =
    reason instanceof DeadlineError || reason instanceof ClosedError || reason instanceof RefusedError
  return isOwn ? reason : new AbortedError(what, reason)
}
