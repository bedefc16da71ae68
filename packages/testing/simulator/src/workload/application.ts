import {
  type Cause,
  Owner,
  openSession,
  RefusedError,
  type Session,
  type SessionOptions,
  TrancaError,
} from '@tranca/client'
import type { Random } from '@tranca/tool'
import type { Seen } from '../check/seen.ts'
import type { Calls } from '../history/calls.ts'
import type { Host } from '../world/host.ts'
import type { World } from '../world/world.ts'
import type { Action } from './action.ts'
import { actions } from './actions.ts'
import { clientOptions } from './client-options.ts'
import { refusals } from './licensing.ts'
import { namespace } from './namespace.ts'
import { RemoteSession } from './remote-session.ts'

/** Refusals that a correct cluster may give to this workload at any time. */
const expected: ReadonlySet<string> = new Set<Cause>([
  'held',
  'timeout',
  'deadlock',
  'lockDelay',
  'upgrade',
  'canceled',
  // Some members are of the version before.
  'levelTooLow',
  // The answer of the reservation before was lost: it goes back a moment later.
  'chainOpen',
  // Somebody has made the list of authorized ranges shorter, or it is used up.
  'rangeExhausted',
  'rangeExpired',
  'codeHeld',
  'codesExceeded',
  'noPermits',
  'reservationLost',
  // The number came back in time, and another has confirmed it since.
  'notReserved',
  'aborted',
  'deadline',
  'sessionLost',
  'closed',
  'outstandingExceeded',
  ...refusals,
])

/** One client process: a session, and users who work through it at the same time. */
export class Application {
  readonly host: Host
  /** What has no answer yet, in words. */
  readonly pending = new Map<number, string>()
  done = 0
  readonly #world: World
  readonly #seen: Seen
  readonly #calls: Calls
  readonly #addresses: () => readonly string[]
  readonly #users: number
  readonly #random: Random
  readonly #isRemote: boolean
  #session: Session | RemoteSession | undefined
  #isResting = false
  #isRunning = false
  #count = 0

  constructor(options: {
    world: World
    seen: Seen
    calls: Calls
    name: string
    /** Where the cluster is. */
    addresses: () => readonly string[]
    users: number
    /** It speaks to the cluster as over HTTP. With a stream of its own. */
    remote?: Random
  }) {
    this.#world = options.world
    this.#seen = options.seen
    this.#calls = options.calls
    this.#addresses = options.addresses
    this.#users = options.users
    const { remote, world } = options
    this.#isRemote = remote !== undefined
    this.#random = remote ?? world.random.fork()
    this.host = world.addHost(options.name, remote)
  }

  start(): void {
    if (this.#isRunning || this.#isResting) return
    this.#isRunning = true
    for (let user = 1; user <= this.#users; user++) this.#begin(this.#work(`u${user}`))
  }

  /** Whether one of its users has something now, and all go on working. */
  get holds(): boolean {
    return !this.#isResting && [...this.pending.values()].some((what) => what.includes(': has '))
  }

  /** The process dies, with its session and all that it waited for. */
  crash(): void {
    const { life } = this.host
    if (this.#session !== undefined) this.#calls.ended(this.#session, this.host.idleSinceMs)
    this.host.kill()
    this.#world.network.processDied(this.host, life)
    this.pending.clear()
    this.#session = undefined
    this.#isRunning = false
  }

  /** Begins nothing new. */
  rest(): void {
    this.#isResting = true
  }

  sessionOptions(): SessionOptions {
    const random = this.#random
    return {
      addresses: this.#addresses(),
      namespace,
      ttlMs: random.pick([2_000, 2_000, 4_000, 10_000]),
      lockDelayMs: random.pick([0, 500, 1_500]),
      ...clientOptions(this.#world, this.host),
    }
  }

  #begin(work: Promise<void>): void {
    const { life } = this.host
    work.catch((error: unknown) => {
      if (this.host.life === life)
        this.#world.complain('workload', `${this.host.name}: ${(error as Error).stack ?? error}`)
    })
  }

  async #work(user: string): Promise<void> {
    const random = this.#random.fork()
    while (!this.#isResting) {
      await this.#pause(random.exponential(120))
      if (this.#isResting) return
      await this.#do(user, random.pick(actions), random)
    }
  }

  async #do(user: string, action: Action, random: Random): Promise<void> {
    const id = ++this.#count
    const note = (what: string) => {
      this.pending.set(id, `${this.host.name} ${user}: ${what}`)
      this.#world.trace.say(this.host.name, `${user}: ${what}`)
    }
    note(action.name)
    try {
      const session = this.#currentSession()
      const caller = this.#calls.callerOf(session, user)
      await action.perform({
        owner: new Owner(caller, user),
        caller,
        random,
        note,
        pause: (ms) => this.#pause(ms),
        leave: () => {
          this.#calls.ended(session, this.host.idleSinceMs)
          return session.close()
        },
        complain: (reason) => this.#world.complain('workload', `${this.host.name} ${user}: ${reason}`),
        saw: (kind, name, what) =>
          this.#seen.saw({ kind, session: session.id, owner: user, name, what: String(what) }),
      })
      note(`${action.name} done`)
    } catch (error) {
      if (!(error instanceof TrancaError)) throw error
      note(`${action.name}: ${error.code}`)
      // The administrator took it away.
      const isTaken = error instanceof RefusedError && this.#calls.taken.has(String(error.detail.name))
      if (!(isTaken && error.code === 'notHolder') && !expected.has(error.code))
        this.#world.complain(
          'workload',
          `${this.host.name} ${user}: ${action.name}: ${error.code}: ${error.message}`,
        )
    }
    this.done++
    this.pending.delete(id)
  }

  #currentSession(): Session | RemoteSession {
    if (this.#session !== undefined && this.#session.status !== 'ended') return this.#session
    if (this.#isRemote) {
      const session = new RemoteSession(this.#world, this.host, this.#addresses(), this.#random)
      session.signal.addEventListener('abort', () =>
        this.#calls.ended(session, Math.min(session.safeUntilMs, this.host.idleSinceMs)),
      )
      this.#session = session
    } else {
      const session = openSession(this.sessionOptions())
      session.on('lost', (error) =>
        this.#world.trace.say(this.host.name, `session ${session.id} lost: ${error.message}`),
      )
      session.signal.addEventListener('abort', () => this.#calls.ended(session, this.host.idleSinceMs))
      this.#session = session
    }
    return this.#session
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.host.after(ms, resolve))
  }
}
