import { setTimeout as delay } from 'node:timers/promises'
import { connect, RefusedError } from '@tranca/client'
import type { AnyRequest as SessionRequest } from '@tranca/client/internal'
import {
  type AnyRequest,
  type Call,
  type Client,
  type OperationName,
  type Performer,
  Recorder,
  type RequestOf,
  type ResultOf,
} from '@tranca/observe'
import { Random } from '@tranca/tool'
import { nowMs } from '../clock.ts'
import { type Kind, kindOf } from '../kinds.ts'
import { limits } from '../limits.ts'
import { readTls } from '../tls.ts'
import { classify } from './classify.ts'
import { DrivenSession, type LoadSession } from './driven-session.ts'
import { HttpSession } from './http-session.ts'
import type { AnswerTimes, LoadPart, Seen, Task } from './messages.ts'
import { NAMESPACE } from './names.ts'
import { tasks } from './tasks.ts'

interface Waiter {
  readonly afterMs: number
  readonly answers: number
  readonly counts: Map<Kind, number>
  readonly resolve: () => void
}

/** The clients of one process: each has a session and a connection of its own, and asks until it is stopped. */
export class LoadWorker {
  readonly #part: LoadPart
  readonly #recorder: Recorder
  readonly #surprises: string[] = []
  readonly #waiters = new Set<Waiter>()
  #times: AnswerTimes = {}
  #tasks: Task[] = []
  readonly #lives = new Set<Life>()
  #isStopping = false
  #isCut = false
  #loops: Promise<void>[] = []

  constructor(part: LoadPart) {
    this.#part = part
    this.#recorder = new Recorder({ classify, now: nowMs, onAnswer: (call) => this.#onAnswer(call) })
  }

  /** Opens all sessions, then lets all clients work. */
  async open(): Promise<void> {
    const { clients, seed } = this.#part
    const sessions: Life[] = []
    while (sessions.length < clients.length) {
      const next = clients.slice(sessions.length, sessions.length + limits.openedAtOnce)
      sessions.push(...(await Promise.all(next.map(({ number }) => this.#connect(number)))))
    }
    this.#loops = clients.map(({ number, kind }, position) =>
      this.#work(number, kind, sessions[position]!, new Random(seed + number)),
    )
  }

  until(afterMs: number, answers: number): Promise<void> {
    return new Promise((resolve) => {
      const counts = new Map(this.#part.clients.map(({ kind }) => [kind, 0]))
      this.#waiters.add({ afterMs, answers, counts, resolve })
    })
  }

  take(): AnswerTimes {
    const times = this.#times
    this.#times = {}
    return times
  }

  tasks(): readonly Task[] {
    const tasks = this.#tasks
    this.#tasks = []
    return tasks
  }

  /** Lets each client end what it does, and closes the sessions. */
  async stop(): Promise<Seen> {
    this.#isStopping = true
    await Promise.all(this.#loops)
    const { clients, calls } = this.#recorder
    return { clients, calls, surprises: this.#surprises }
  }

  /** Ends all clients where they are. */
  async cut(): Promise<Seen> {
    this.#isCut = true
    this.#isStopping = true
    for (const { client, session } of this.#lives) {
      this.#recorder.ended(client, 'cut')
      await session.close({ deadlineMs: 0 })
    }
    const { clients, calls } = this.#recorder
    return { clients, calls, surprises: this.#surprises }
  }

  async #work(number: number, kind: Kind, first: Life, random: Random): Promise<void> {
    let life = first
    const owner = `u${number}`
    const task = tasks[kind]
    const { everyMs } = this.#part
    // The clients begin one after the other, so that the load is even.
    let dueMs = nowMs() + (everyMs === undefined ? 0 : random.integer(0, everyMs))
    while (!this.#isStopping) {
      if (everyMs !== undefined) await delay(Math.max(0, dueMs - nowMs()))
      const { client, performer } = life
      let ok = true
      try {
        await task({
          owner,
          random,
          locks: this.#part.locks,
          perform: (request) => this.#recorder.perform(client, performer, request),
        })
      } catch (error) {
        if (this.#isCut) return
        ok = false
        this.#surprises.push(`${client.name}: ${error instanceof Error ? error.message : String(error)}`)
        if (!(error instanceof RefusedError)) {
          this.#recorder.ended(client, 'lost')
          await life.session.close({ deadlineMs: 0 })
          this.#lives.delete(life)
          life = await this.#connect(number)
        }
      }
      if (everyMs === undefined) await delay(limits.pauseMs)
      else {
        this.#tasks.push({ kind, dueMs, endMs: nowMs(), ok })
        dueMs += everyMs
      }
    }
    if (this.#isCut) return
    await life.session.close()
    this.#recorder.ended(life.client, 'closed')
  }

  async #connect(number: number): Promise<Life> {
    const name = `c${number}`
    const { addresses, tls, driver, http, seed } = this.#part
    const session = await (driver !== undefined
      ? DrivenSession.open(driver, { addresses: http ?? addresses, tls }, name)
      : http !== undefined
        ? HttpSession.open(http, tls, name, seed + number)
        : connect({
            addresses,
            tls: readTls(tls),
            namespace: NAMESPACE,
            standby: true,
            client: name,
            ttlMs: limits.sessionTtlMs,
            deadlineMs: limits.patienceMs,
          }))
    const life = { session, client: this.#recorder.opened(name, session.id), performer: performerOf(session) }
    this.#lives.add(life)
    return life
  }

  #onAnswer(call: Call): void {
    const kind = kindOf(call.request.op)
    if (kind === undefined) return
    const times = this.#times[kind]
    if (times === undefined) this.#times[kind] = [call.returnMs]
    else times.push(call.returnMs)
    for (const waiter of this.#waiters) {
      if (call.callMs <= waiter.afterMs) continue
      waiter.counts.set(kind, (waiter.counts.get(kind) ?? 0) + 1)
      if ([...waiter.counts.values()].some((count) => count < waiter.answers)) continue
      this.#waiters.delete(waiter)
      waiter.resolve()
    }
  }
}

interface Life {
  readonly session: LoadSession
  readonly client: Client
  readonly performer: Performer
}

/** A session as a recorder uses it. */
function performerOf(session: LoadSession): Performer {
  return {
    perform<N extends OperationName>(request: RequestOf<N>): Promise<ResultOf<N>> {
      return session.request(withoutAsker(request as unknown as AnyRequest)) as unknown as Promise<
        ResultOf<N>
      >
    },
  }
}

/** A read has no owner on the wire: it is in the history only to tell who asked. */
function withoutAsker(request: AnyRequest): SessionRequest {
  if (request.op !== 'sequence.get') return request
  const { op, namespace, name, scope } = request
  return { op, namespace, name, scope }
}
