import {
  type Admin,
  type Cause,
  type OperationName,
  openAdmin,
  type Random,
  RefusedError,
  type RequestOf,
  type ResultOf,
  SessionLostError,
  TrancaError,
} from '@tranca/client'
import type { Caller, DetachedSession } from '@tranca/client/internal'
import { operations } from '@tranca/protocol'
import type { Random as Stream } from '@tranca/tool'
import type { Host } from '../world/host.ts'
import type { World } from '../world/world.ts'
import { clientOptions } from './client-options.ts'
import { namespace } from './namespace.ts'

/** Without an answer, a program sends the same request again. `closed`: the gateway was, by another user of the session. */
const unanswered: ReadonlySet<string> = new Set<Cause>([
  'deadline',
  'busy',
  'queueFull',
  'tooManyOutstanding',
  'closed',
])
/** Nothing was done, and a moment later it may be. */
const tooEarly = 'levelTooLow'
const pauseMs = 50
const ttlMs = 4_000

type Outcome = { readonly value: unknown } | { readonly error: TrancaError }

/**
 * A session as programs have it that speak HTTP: it belongs to no connection. Each command has a key, is sent through any of
 * two gateways, sometimes through both, and again with the same key until there is an answer. All answers of a key must be
 * equal.
 */
export class RemoteSession implements Caller {
  readonly namespace = namespace
  id = 0
  status: 'open' | 'ended' = 'open'
  /** In true time: until then the program may rely on what it holds. */
  safeUntilMs = 0
  readonly #lost = new AbortController()
  readonly #world: World
  readonly #host: Host
  readonly #random: Stream
  readonly #keys: Random
  readonly #gateways: readonly Admin[]
  readonly #opened: Promise<DetachedSession>

  constructor(world: World, host: Host, addresses: readonly string[], random: Stream) {
    this.#world = world
    this.#host = host
    this.#random = random
    const options = clientOptions(world, host, random)
    this.#keys = options.random
    const gateway = () => openAdmin(addresses, { ...options, deadlineMs: random.pick([300, 1_000, 3_000]) })
    this.#gateways = [gateway(), gateway()]
    this.#opened = this.#open()
    this.#opened.then(
      () => this.#keepAlive(),
      () => this.#end(),
    )
  }

  get signal(): AbortSignal {
    return this.#lost.signal
  }

  async call<N extends OperationName, T = ResultOf<N>>(
    request: RequestOf<N>,
    _options: object = {},
    finish?: (result: ResultOf<N>) => T,
  ): Promise<T> {
    const session = await this.#opened
    const isCommand = operations[request.op as OperationName].kind === 'command'
    const to = { ...session, request: this.#keys.bytes(16) }
    const result = isCommand
      ? await this.#untilAnswered((admin) => admin.call(to, request as never))
      : // Something may happen between two reads.
        await this.#untilAnswered((admin) => admin.request(request as never), { once: false })
    return finish === undefined ? (result as T) : finish(result as ResultOf<N>)
  }

  within<T>(promise: Promise<T>): Promise<T> {
    return promise
  }

  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>> {
    const answer = this.call<'license.checkin'>(request)
    answer.catch(() => undefined)
    return answer
  }

  async close(): Promise<void> {
    await this.call<'session.close'>({ op: 'session.close' })
    this.#end()
  }

  async #open(): Promise<DetachedSession> {
    const opening = {
      op: 'session.begin',
      key: this.#keys.bytes(16),
      namespace,
      client: this.#host.name,
      installation: 'production',
      ttlMs,
    } as const
    const opened = await this.#untilAnswered((admin) => admin.request(opening as never))
    this.id = (opened as ResultOf<'session.begin'>).session
    return { session: this.id, key: opening.key }
  }

  async #untilAnswered(
    send: (admin: Admin) => Promise<unknown>,
    { once } = { once: true },
  ): Promise<unknown> {
    for (;;) {
      if (this.status === 'ended') throw new SessionLostError('expired', 'the session has ended')
      const { nowMs: sentMs } = this.#world.schedule
      const through = this.#random.chance(0.2) ? this.#gateways : [this.#random.pick(this.#gateways)]
      const outcomes = await Promise.all(through.map((admin) => outcomeOf(send(admin))))
      const heard = outcomes.filter((one) => !('error' in one && unanswered.has(one.error.code)))
      const done = heard.filter((one) => !('error' in one && one.error.code === tooEarly))
      const answers = done.length > 0 ? done : heard
      const [answer] = answers
      if (answer === undefined) {
        await new Promise<void>((resolve) => this.#host.after(pauseMs, resolve))
        continue
      }
      if (answers.some((one) => 'error' in one && one.error.code === 'sessionUnknown')) {
        this.#end()
        throw new SessionLostError('expired', 'the cluster does not know the session')
      }
      this.safeUntilMs = Math.max(this.safeUntilMs, sentMs + 0.9 * ttlMs)
      // Refused because it came too early, a request was not looked at: it has no answer yet.
      const [first, second = first] = done.map(textOf)
      if (once && first !== second)
        this.#world.complain('exactly once', `session ${this.id} got for one key: ${first}, and ${second}`)
      if ('error' in answer) throw answer.error
      return answer.value
    }
  }

  /** One keeper for all users of the program. */
  #keepAlive(): void {
    if (this.status === 'ended') return
    this.call<'session.renew'>({ op: 'session.renew' }).then(
      () => this.#host.after(ttlMs / 4, () => this.#keepAlive()),
      () => undefined,
    )
  }

  #end(): void {
    if (this.status === 'ended') return
    this.status = 'ended'
    for (const admin of this.#gateways) admin.close().catch(() => undefined)
    this.#lost.abort(new SessionLostError('expired', 'the session has ended'))
  }
}

async function outcomeOf(answer: Promise<unknown>): Promise<Outcome> {
  try {
    return { value: await answer }
  } catch (error) {
    if (error instanceof TrancaError) return { error }
    throw error
  }
}

function textOf(outcome: Outcome): string {
  if ('value' in outcome) return JSON.stringify(outcome.value)
  const { error } = outcome
  return error instanceof RefusedError ? `${error.code} ${JSON.stringify(error.detail)}` : error.code
}
