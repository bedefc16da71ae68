import {
  type CallOptions,
  type OperationName,
  RefusedError,
  type RequestOf,
  type ResultOf,
} from '@tranca/client'
import type { AnyRequest, Caller } from '@tranca/client/internal'

/** A session of any kind. It has its number when it was opened, which may be after the first call. */
export interface Party extends Caller {
  readonly id: number
}

/** One request as its caller saw it, in virtual time. */
export interface Call {
  readonly session: Party
  readonly user: string
  readonly request: AnyRequest
  readonly callMs: number
  returnMs: number
  /** `unknown`: it may have been done at any time since the call, or never. */
  outcome: 'unknown' | 'refused' | 'done'
  /** Of a request that was done. */
  result: unknown
}

/** A session that its client has given up, or that has given up its client. */
export interface Ending {
  readonly session: Party
  /** From then on the cluster may free what it held. */
  readonly atMs: number
  /** From then on its client says nothing more. */
  readonly goneMs: number
}

/** The calls and answers of all clients of a run. */
export class Calls {
  readonly calls: Call[] = []
  readonly endings: Ending[] = []
  /** Names that an administrator has taken away from somebody, or is about to. */
  readonly taken = new Set<string>()
  readonly #nowMs: () => number
  readonly #ended = new Set<Party>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** A caller for a user of the session, of which every request is written down. */
  callerOf(session: Party, user: string): Caller {
    return new RecordedCaller(session, (request) => {
      const call: Call = {
        session,
        user,
        request,
        callMs: this.#nowMs(),
        returnMs: Number.POSITIVE_INFINITY,
        outcome: 'unknown',
        result: undefined,
      }
      this.calls.push(call)
      return (outcome, result) => {
        call.outcome = outcome
        call.result = result
        call.returnMs = this.#nowMs()
      }
    })
  }

  /** What is said first counts. */
  ended(session: Party, atMs = this.#nowMs()): void {
    if (this.#ended.has(session)) return
    this.#ended.add(session)
    this.endings.push({ session, atMs, goneMs: this.#nowMs() })
  }
}

type Listen = (request: AnyRequest) => (outcome: 'refused' | 'done', result: unknown) => void

class RecordedCaller implements Caller {
  readonly #session: Party
  readonly #listen: Listen

  constructor(session: Party, listen: Listen) {
    this.#session = session
    this.#listen = listen
  }

  get namespace(): string {
    return this.#session.namespace
  }

  get signal(): AbortSignal {
    return this.#session.signal
  }

  get holdings(): Caller['holdings'] {
    return this.#session.holdings
  }

  async call<N extends OperationName, T = ResultOf<N>>(
    request: RequestOf<N>,
    options: CallOptions,
    finish?: (result: ResultOf<N>) => T,
  ): Promise<T> {
    const heard = this.#listen(request as unknown as AnyRequest)
    try {
      return await this.#session.call(request, options, (result) => {
        heard('done', result)
        return finish === undefined ? (result as unknown as T) : finish(result)
      })
    } catch (error) {
      if (error instanceof RefusedError) heard('refused', undefined)
      throw error
    }
  }

  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T> {
    return this.#session.within(promise, what, options)
  }

  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>> {
    const answer = this.call<'license.checkin'>(request, {})
    answer.catch(() => undefined)
    return answer
  }
}
