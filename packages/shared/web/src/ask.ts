import { ignoreDoubleClicks } from './double-clicks.ts'
import type { Language } from './format.ts'

/** What the server answers to a request that failed: a problem document (RFC 9457). */
export class Problem extends Error {
  readonly status: number
  /** The cause, such as `noLeader`: the last part of `type`. */
  readonly kind: string
  readonly fields: Readonly<Record<string, unknown>>

  constructor(status: number, fields: Readonly<Record<string, unknown>>) {
    super(String(fields.detail ?? fields.title ?? status))
    this.status = status
    this.kind = String(fields.type ?? '').replace(/^.*[/:#]/, '')
    this.fields = fields
  }
}

export interface Asking {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly body?: unknown
  readonly signal?: AbortSignal
}

/** The time limit for a request. Without it, a browser would wait for up to ten minutes. */
const answerMs = 120_000

/** The messages for a request without an answer. A browser's own ones are in English, and name no remedy. */
const words = {
  'pt-BR': {
    silent: 'O servidor não responde. Tente de novo em um instante.',
    unsure: 'O servidor não respondeu. Talvez ele tenha feito o que você pediu: confira antes de repetir.',
    odd: (status: number) => `O servidor respondeu com o erro ${status}.`,
  },
  en: {
    silent: 'The server does not answer. Try again in a moment.',
    unsure: 'The server did not answer. Perhaps it did what you asked for: look before you try again.',
    odd: (status: number) => `The server answered with error ${status}.`,
  },
} as const

/** Requests of a page to its own server. */
export class Server {
  /** The token that proves that a change comes from this page: see `GET /v1/me`. */
  page = ''
  language: Language = 'pt-BR'
  /** More headers for every request. */
  headers: Readonly<Record<string, string>> = {}
  /** The count of changes that this page has made. When it grows, lists sort their rows again. */
  changes = 0
  /** Called when the sign-in has ended. */
  onStranger: () => void = () => undefined
  /**
   * Called when the page's token is outdated, because somebody signed in again in another tab. It fetches the new
   * token, and returns whether the same person is signed in.
   */
  onOtherPage: () => Promise<boolean> = () => Promise.resolve(false)

  /** The changes that have no answer yet, by their method, path and body. */
  readonly #running = new Map<string, Promise<unknown>>()

  constructor() {
    ignoreDoubleClicks()
  }

  /**
   * A change that equals one without an answer yet is not sent again, and gets the same answer: somebody has pressed Enter
   * twice. That does not apply to a request with its own `signal`.
   *
   * @throws Problem if the server refuses
   * @throws Error without an answer; its message is for people
   */
  ask<T>(path: string, asking: Asking = {}): Promise<T> {
    const { method = 'GET', body, signal } = asking
    if (method === 'GET' || signal !== undefined) return this.#askAsThisPage(path, asking)
    const key = JSON.stringify([method, path, body])
    const answer =
      this.#running.get(key) ?? this.#askAsThisPage(path, asking).finally(() => this.#running.delete(key))
    this.#running.set(key, answer)
    return answer as Promise<T>
  }

  async #askAsThisPage<T>(path: string, asking: Asking): Promise<T> {
    try {
      return await this.#ask<T>(path, asking)
    } catch (error) {
      const isOld = error instanceof Problem && error.kind === 'wrongPage'
      if (!isOld || !(await this.onOtherPage())) throw error
      return this.#ask<T>(path, asking)
    }
  }

  async #ask<T>(path: string, { method = 'GET', body, signal }: Asking): Promise<T> {
    const isChange = method !== 'GET'
    const request = {
      method,
      headers: {
        ...this.headers,
        accept: 'application/json',
        'accept-language': this.language,
        ...(isChange && { 'tranca-page': this.page }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: signal ?? AbortSignal.timeout(answerMs),
    }
    const { ok, status, answer } = await read(path, request).catch((error: unknown) => {
      if (signal?.aborted) throw error
      const { silent, unsure } = words[this.language]
      throw new Error(isChange ? unsure : silent, { cause: error })
    })
    if (isChange && ok) this.changes += 1
    if (ok) return answer as T
    const problem = new Problem(status, { title: words[this.language].odd(status), ...(answer as object) })
    if (problem.status === 401) this.onStranger()
    throw problem
  }
}

async function read(path: string, request: RequestInit) {
  const response = await fetch(path, request)
  const { ok, status } = response
  if (status === 204) return { ok, status, answer: undefined }
  // A refusal may lack JSON, because a proxy answers with a page. A successful answer must be complete JSON.
  const answer: unknown = ok ? await response.json() : await response.json().catch(() => ({}))
  return { ok, status, answer }
}
