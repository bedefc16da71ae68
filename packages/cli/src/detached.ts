import type { Clock, OperationName, Timer, Transport, Wire } from '@tranca/client'
import { DeadlineError, openSession, type RequestOf, type ResultOf, type Session } from '@tranca/client'
import { systemClock, systemRandom, tcpTransport, tlsTransport } from '@tranca/client/internal'
import type { Context } from './context.ts'
import { CliError } from './errors.ts'
import { type DetachedSession, type HeldThing, remember, replace } from './state-file.ts'

/** Extra request ids that are counted as used, for requests that the library may send by itself, such as a cancel. */
const SPARE_IDS = 3

interface Seed {
  readonly ttlMs: number
  /** The key of the session to open again. Without it, a new session is opened. */
  readonly key?: Uint8Array
  /** How many request ids earlier commands have used in this session. */
  readonly usedIds: number
}

/**
 * A session that outlives this process until its TTL ends. A later command opens it again with its key.
 * Closing the session would end it, so the process leaves by cutting off the library's network and timers instead.
 */
export class DetachableSession {
  readonly session: Session
  readonly key: Uint8Array
  readonly ttlMs: number
  readonly #outside: CutOff
  #usedIds: number

  private constructor(session: Session, outside: CutOff, key: Uint8Array, seed: Seed) {
    this.session = session
    this.key = key
    this.ttlMs = seed.ttlMs
    this.#outside = outside
    this.#usedIds = seed.usedIds
  }

  static open(context: Context, ttlMs: number): Promise<DetachableSession> {
    return DetachableSession.#start(context, { ttlMs, usedIds: 0 })
  }

  /**
   * Opens a session that an earlier command has saved.
   * @throws CliError `sessionUnknown` if it has ended
   */
  static async reopen(context: Context, left: DetachedSession): Promise<DetachableSession> {
    const key = Uint8Array.from(Buffer.from(left.key, 'hex'))
    const found = await DetachableSession.#start(context, { ttlMs: left.ttlMs, key, usedIds: left.lastId })
    if (found.session.id !== left.session) {
      // The saved session has ended, so its key has opened a new, empty one. Close that again.
      await found.close(context.timeoutMs)
      throw new CliError('sessionUnknown', `session ${left.session} is over`, { session: left.session })
    }
    // Request ids must grow within a session. So use up the ids of the earlier commands with harmless reads.
    const skipped = Array.from({ length: left.lastId }, () =>
      found.session.request({ op: 'session.get', session: left.session }, { deadlineMs: context.timeoutMs }),
    )
    await Promise.all(skipped)
    return found
  }

  static async #start(context: Context, seed: Seed): Promise<DetachableSession> {
    const key = seed.key ?? systemRandom.bytes(16)
    const { network } = context
    const outside = new CutOff(network.tls ? tlsTransport(network.tls) : tcpTransport)
    const session = openSession({
      addresses: context.addresses,
      auth: network.auth,
      namespace: context.namespace,
      client: context.client,
      ttlMs: seed.ttlMs,
      transport: outside.transport,
      clock: outside.clock,
      random: { ...systemRandom, bytes: () => key },
    })
    const detachable = new DetachableSession(session, outside, key, seed)
    try {
      await session.opened({ deadlineMs: context.timeoutMs })
      return detachable
    } catch (error) {
      await detachable.close(0)
      throw error instanceof DeadlineError ? await context.whyNobody(error) : error
    }
  }

  request<N extends OperationName>(request: RequestOf<N>, deadlineMs?: number): Promise<ResultOf<N>> {
    this.#usedIds++
    return this.session.request(request, deadlineMs === undefined ? {} : { deadlineMs })
  }

  /** Ends the session and releases everything that it holds. */
  async close(deadlineMs: number): Promise<void> {
    await this.session.close({ deadlineMs })
    this.#outside.cut()
  }

  /** Saves a reopened session again, and disconnects without ending it. */
  async leaveAgain(context: Context, { held, owner }: DetachedSession): Promise<DetachedSession> {
    const session = this.#describe(context, held, owner)
    await replace(context.sessionFile, context.io.now(), session)
    this.#outside.cut()
    return session
  }

  /**
   * Runs `take`, which acquires a lock or number, then saves the session and disconnects without ending it.
   * After any failure, the session is ended.
   */
  async leaveWith<T>(
    context: Context,
    take: () => Promise<{ readonly held: HeldThing; readonly owner: string; readonly result: T }>,
  ): Promise<{ readonly session: DetachedSession; readonly result: T }> {
    try {
      const { held, owner, result } = await take()
      const session = this.#describe(context, held, owner)
      // Save the session before disconnecting, so that it can still be ended if the file cannot be written.
      await remember(context.sessionFile, context.io.now(), session)
      this.#outside.cut()
      return { session, result }
    } catch (error) {
      await this.close(context.timeoutMs)
      throw error
    }
  }

  #describe(context: Context, held: HeldThing, owner: string): DetachedSession {
    const untilMs = context.io.now() + this.session.remainingMs
    return {
      namespace: context.namespace,
      addresses: context.addresses,
      session: this.session.id,
      key: Buffer.from(this.key).toString('hex'),
      lastId: this.#usedIds + SPARE_IDS,
      ttlMs: this.ttlMs,
      untilMs,
      owner,
      held,
    }
  }
}

/** The network and timers for the client library. After `cut`, they send nothing and fire no more. */
class CutOff {
  readonly transport: Transport
  readonly clock: Clock
  readonly #network: Transport
  readonly #wires = new Set<Wire>()
  readonly #timers = new Set<Timer>()
  #isCut = false

  constructor(network: Transport) {
    this.#network = network
    this.transport = { ...network, dial: (...given) => this.#dial(...given) }
    this.clock = {
      now: () => systemClock.now(),
      defer: (callback) =>
        systemClock.defer(() => {
          if (!this.#isCut) callback()
        }),
      setTimer: (callback, delayMs) => {
        const timer = systemClock.setTimer(() => {
          this.#timers.delete(timer)
          if (!this.#isCut) callback()
        }, delayMs)
        if (this.#isCut) systemClock.clearTimer(timer)
        else this.#timers.add(timer)
        return timer
      },
      clearTimer: (timer) => {
        this.#timers.delete(timer)
        systemClock.clearTimer(timer)
      },
    }
  }

  #dial(...given: Parameters<Transport['dial']>): Wire {
    const wire = this.#network.dial(...given)
    this.#wires.add(wire)
    if (this.#isCut) wire.close()
    return wire
  }

  cut(): void {
    this.#isCut = true
    for (const wire of this.#wires) wire.close(true)
    for (const timer of this.#timers) systemClock.clearTimer(timer)
    this.#timers.clear()
  }
}
