import {
  connect,
  RefusedError,
  type RequestOf,
  type ResultOf,
  type Session,
  type SessionOptions,
  TrancaError,
} from '@tranca/client'
import { Random } from '@tranca/tool'
import { Checks } from './checks.ts'
import { Clock } from './clock.ts'
import { Delays } from './delays.ts'
import { limits } from './limits.ts'
import { sequencesOf } from './namespace.ts'
import { Schedule } from './schedule.ts'
import { SilenceLog } from './silence-log.ts'
import { SilenceMeter } from './silence-meter.ts'
import { LICENSE_USER, type TaskClient, type TaskOperation, type TaskRequest, tasks } from './tasks.ts'
import { pause, waitFor } from './waiting.ts'

export interface LoadOptions {
  readonly session: SessionOptions
  readonly product: number | undefined
  readonly silenceMinMs: number
}

/** The state of one client that sends the drill's requests. The client opens a new session when it has lost one. */
interface Lane {
  session: Session
  readonly meter: SilenceMeter
  /** The owner names (simulated users) that are not running a task, and so are free for the next one. */
  readonly idle: string[]
  /**
   * The id of the cluster member that last answered this client, and that the client therefore takes for the leader.
   */
  leader: number | undefined
}

/** The kinds of tasks that the load generator starts, in round-robin order. */
const ROUND = [tasks.invoice, tasks.next] as const

/**
 * The drill's load generator. It sends requests at a steady rate, checks each answer, and measures response times and
 * periods without answers. Each place in the schedule is filled by one request: the next one of a running task, or else
 * the first one of a new task.
 */
export class Load {
  readonly clock = new Clock()
  readonly now = this.clock.now
  readonly checks = new Checks(this.now)
  readonly delays = new Delays()
  readonly log: SilenceLog
  /** The codes of the refusals that a healthy cluster would not have given. */
  readonly refusals = new Set<string>()
  /** The target rate of the load, in requests per second. */
  rate = 0
  readonly #options: LoadOptions
  readonly #lanes: readonly Lane[]
  readonly #random = new Random(1)
  readonly #running = new Set<Promise<void>>()
  readonly #stopping = new AbortController()
  readonly #closing = new AbortController()
  readonly #schedule = new Schedule(0)
  /** The running tasks whose next request is not yet due. Each is called with the time at which it is due. */
  readonly #early: ((dueMs: number | undefined) => void)[] = []
  #turn = 0
  #silenceEndMs = Number.NEGATIVE_INFINITY
  #defect: unknown

  /** @param sessions open sessions in the drill's namespace. This object closes them in `close`. */
  constructor(sessions: readonly Session[], options: LoadOptions) {
    this.#options = options
    this.log = new SilenceLog(options.silenceMinMs)
    this.#lanes = sessions.map((session) => ({
      session,
      meter: new SilenceMeter(),
      idle: Array.from({ length: limits.tasksMax }, (_, number) => `u${number}`),
      leader: session.leader?.node,
    }))
    for (const lane of this.#lanes) this.#watch(lane)
  }

  start(rate: number): void {
    this.rate = rate
    this.#track(this.#pace())
    for (const lane of this.#lanes) this.#track(this.#keepHolding(lane, tasks.lock, 'holder'))
    if (this.#options.product !== undefined)
      this.#track(this.#keepHolding(this.#lanes[0]!, tasks.license, LICENSE_USER))
  }

  /** The longest time for which a session has been waiting for an answer. */
  get silentMs(): number {
    return Math.max(...this.#lanes.map(({ meter }) => meter.silentMs(this.now())))
  }

  /**
   * The time since the cluster resumed answering after its latest silence (a period without answers). The value is 0
   * during a silence, and infinite if there has been no silence yet.
   */
  get sinceSilenceMs(): number {
    if (this.silentMs >= limits.silenceMinMs) return 0
    return this.now() - this.#silenceEndMs
  }

  /** Starts no more tasks, and waits for the open ones. Returns false if the cluster has not answered them in time. */
  async stop(withinMs: number): Promise<boolean> {
    this.#stopSchedule()
    const isDone = await waitFor(() => this.#running.size === 0, withinMs)
    if (this.#defect !== undefined) throw this.#defect
    const { silentMs } = this
    if (!isDone) this.log.add(this.now() - silentMs, this.now(), this.#lanes[0]!.leader, undefined)
    this.dropUnsent()
    return isDone
  }

  /** Gives up the requests that are still unsent, and were due before `beforeMs`. */
  dropUnsent(beforeMs = Number.POSITIVE_INFINITY): void {
    for (const { count, dueMs } of this.#schedule.drop(beforeMs))
      this.delays.giveUp('unsent', this.now() - dueMs, count)
  }

  /**
   * Draws one number from the gapless sequence after the load has stopped. The answers are checked for lost and
   * duplicate numbers, but their response times are not measured.
   */
  async drawGapless(deadlineMs: number): Promise<void> {
    const { session } = this.#lanes[0]!
    await tasks.gapless({
      ...this.#clientOf(this.#lanes[0]!, 'holder'),
      perform: (request) => this.#checked(session, request, { deadlineMs }),
    })
  }

  async close(): Promise<void> {
    this.#stopSchedule()
    this.#closing.abort()
    this.clock.stop()
    await Promise.all(this.#lanes.map(({ session }) => session.close()))
    await Promise.all(this.#running)
  }

  /** Lets no more requests become due. The running tasks still send their remaining requests. */
  #stopSchedule(): void {
    this.#stopping.abort()
    for (const send of this.#early.splice(0)) send(undefined)
  }

  async #pace(): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      const nowMs = this.now()
      this.#schedule.advance(nowMs, this.rate)
      this.dropUnsent(nowMs - limits.lateMaxMs)
      this.#sendDueRequests()
      await pause(limits.tickMs)
    }
  }

  #sendDueRequests(): void {
    while (!this.#schedule.isEmpty && this.#early.length > 0) this.#early.shift()!(this.#schedule.take())
    while (!this.#schedule.isEmpty && !this.#stopping.signal.aborted) {
      const ready = this.#lanes.filter(({ idle, session }) => idle.length > 0 && session.status !== 'ended')
      const lane = ready[Math.floor(this.#turn / ROUND.length) % ready.length]
      if (lane === undefined) return
      const owner = lane.idle.pop()!
      const task = ROUND[this.#turn++ % ROUND.length]!
      const locks = Math.max(limits.locks, limits.locksPerTask * this.#running.size)
      // The new task's first request takes a due time from the schedule before this call returns.
      const running = task({ ...this.#clientOf(lane, owner), locks })
      this.#track(
        this.#attempt(running).then((outcome) => {
          const isInTime = !this.#stopping.signal.aborted
          if (outcome === 'done' && task === tasks.invoice && isInTime) this.delays.countInvoice()
          lane.idle.push(owner)
          this.#sendDueRequests()
        }),
      )
    }
  }

  /**
   * Waits until the next request is due, and returns that due time. After the load has ended, it may return undefined.
   */
  async #whenDue(): Promise<number | undefined> {
    if (!this.#schedule.isEmpty || this.#stopping.signal.aborted) return this.#schedule.take()
    return new Promise((resolve) => this.#early.push(resolve))
  }

  /** Holds a lock or license nearly all the time, so that one is held when a fault happens. */
  async #keepHolding(lane: Lane, task: (client: TaskClient) => Promise<void>, owner: string): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      const hold = () => pause(limits.holdMs, signal)
      const outcome = await this.#attempt(task({ ...this.#clientOf(lane, owner), hold }))
      // Stop asking for a license after a refusal. The cluster would count each further refusal as a user who got no
      // license.
      if (outcome === 'refused' && task === tasks.license) return
      if (outcome !== 'done') await pause(limits.pollMs, signal)
    }
  }

  async #attempt(task: Promise<void>): Promise<'done' | 'refused' | 'failed'> {
    try {
      await task
      return 'done'
    } catch (error) {
      if (!(error instanceof TrancaError)) throw error
      if (!(error instanceof RefusedError)) return 'failed'
      if (error.code !== 'held') this.refusals.add(error.code)
      return 'refused'
    }
  }

  #clientOf(lane: Lane, owner: string): TaskClient {
    const { session } = lane
    const { fast, gapless } = sequencesOf(session.namespace)
    return {
      owner,
      fast,
      gapless,
      product: this.#options.product ?? 0,
      locks: limits.locks,
      lockWaitMs: 0,
      random: this.#random,
      perform: (request) => this.#measured(lane, session, request),
    }
  }

  async #measured<N extends TaskOperation>(lane: Lane, session: Session, request: RequestOf<N>) {
    if (session.status === 'ended') throw session.signal.reason
    const dueMs = await this.#whenDue()
    lane.meter.called(this.now())
    let isAnswered = true
    try {
      return await this.#checked(session, request)
    } catch (error) {
      isAnswered = error instanceof RefusedError
      throw error
    } finally {
      const nowMs = this.now()
      if (isAnswered) {
        if (dueMs !== undefined) this.delays.record(nowMs, nowMs - dueMs)
        this.#answered(lane, nowMs)
      } else {
        if (dueMs !== undefined) this.delays.giveUp('unanswered', nowMs - dueMs)
        lane.meter.ended(nowMs, false)
      }
    }
  }

  async #checked<N extends TaskOperation>(
    session: Session,
    request: RequestOf<N>,
    options?: { readonly deadlineMs: number },
  ): Promise<ResultOf<N>> {
    const check = this.checks.sent(session, request as TaskRequest)
    try {
      const result = await session.request(request, options)
      check({ result })
      return result
    } catch (error) {
      if (error instanceof RefusedError) check({ refusal: error.code })
      throw error
    }
  }

  #answered(lane: Lane, nowMs: number): void {
    const leader = lane.session.leader?.node ?? lane.leader
    const { fromMs, lengthMs } = lane.meter.ended(nowMs, true)
    if (lengthMs >= limits.silenceMinMs || leader !== lane.leader) this.#silenceEndMs = nowMs
    this.log.add(fromMs, nowMs, lane.leader, leader)
    lane.leader = leader
  }

  #watch(lane: Lane): void {
    const { session } = lane
    session.once('lost', ({ detail }) => {
      this.checks.sessionEnded(session, detail.reason === 'expired')
      if (detail.reason !== 'deadline') this.refusals.add('sessionLost')
      this.#track(this.#reopen(lane))
    })
  }

  /** Opens a new session in place of a lost one. The time until it is open is measured as time without answers. */
  async #reopen(lane: Lane): Promise<void> {
    const { signal } = this.#closing
    lane.meter.called(this.now())
    while (!signal.aborted) {
      const opening = async () => {
        const lost = lane.session
        lane.session = await connect({ ...this.#options.session, signal })
        this.#watch(lane)
        this.#answered(lane, this.now())
        await lost.close()
      }
      if ((await this.#attempt(opening())) === 'done') return
      await pause(limits.pollMs, signal)
    }
  }

  #track(work: Promise<void>): void {
    const tracked = work
      .catch((error: unknown) => {
        this.#defect ??= error
      })
      .finally(() => this.#running.delete(tracked))
    this.#running.add(tracked)
  }
}
