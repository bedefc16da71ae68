import { RefusedError, TrancaError } from '@tranca/client'
import type { Language } from '@tranca/web'
import { PageProblem } from './problems.ts'

type Failure =
  | {
      readonly kind: 'page'
      readonly status: number
      readonly code: string
      readonly texts: Record<Language, string>
    }
  | ({ readonly kind: 'cluster'; readonly operation: string | undefined } & Pick<
      TrancaError,
      'code' | 'message' | 'detail'
    >)
  | { readonly kind: 'defect'; readonly error: unknown }

export type Message = { readonly id: number } & (
  | { readonly call: unknown }
  | { readonly value: unknown }
  | { readonly failure: Failure }
)

/** Calls in both directions between two processes. Errors keep their class and code. */
export class Ipc<Sent, Received> {
  readonly #send: (message: Message) => void
  readonly #answer: (call: Received) => unknown
  readonly #waiting = new Map<number, { resolve(value: unknown): void; reject(error: unknown): void }>()
  #lastId = 0

  constructor(send: (message: Message) => void, answer: (call: Received) => unknown) {
    this.#send = send
    this.#answer = answer
  }

  call(call: Sent): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#waiting.set(++this.#lastId, { resolve, reject })
      this.#send({ id: this.#lastId, call })
    })
  }

  async receive(message: Message): Promise<void> {
    const { id } = message
    if ('call' in message) {
      try {
        this.#send({ id, value: await this.#answer(message.call as Received) })
      } catch (error) {
        this.#send({ id, failure: failureOf(error) })
      }
      return
    }
    if ('failure' in message) this.#waiting.get(id)?.reject(errorOf(message.failure))
    else this.#waiting.get(id)?.resolve(message.value)
    this.#waiting.delete(id)
  }

  failAll(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error)
    this.#waiting.clear()
  }
}

function failureOf(error: unknown): Failure {
  if (error instanceof PageProblem) {
    const { status, sentence } = error
    return {
      kind: 'page',
      status,
      code: sentence.code,
      texts: { en: sentence.in('en', String), 'pt-BR': sentence.in('pt-BR', String) },
    }
  }
  if (!(error instanceof TrancaError)) return { kind: 'defect', error }
  const { code, message, detail } = error
  return {
    kind: 'cluster',
    operation: error instanceof RefusedError ? error.operation : undefined,
    code,
    message,
    detail,
  }
}

function errorOf(failure: Failure): unknown {
  if (failure.kind === 'defect') return failure.error
  if (failure.kind === 'page')
    return new PageProblem(failure.status, { code: failure.code, in: (language) => failure.texts[language] })
  const { operation, code, message, detail } = failure
  return operation === undefined
    ? new TrancaError(code, message, { detail })
    : new RefusedError(operation, code, detail)
}
