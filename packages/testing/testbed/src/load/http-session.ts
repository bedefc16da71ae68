import { randomUUID } from 'node:crypto'
import { Agent as HttpAgent } from 'node:http'
import { Agent as HttpsAgent } from 'node:https'
import { setTimeout as delay } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import { RefusedError, TrancaError } from '@tranca/client'
import { operations } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import { request } from '../http/request.ts'
import { limits } from '../limits.ts'
import { readTls, type TlsFiles } from '../tls.ts'
import type { LoadSession } from './driven-session.ts'
import { NAMESPACE } from './names.ts'

type Json = Readonly<Record<string, unknown>>

type RequestInit = Parameters<typeof request>[1]

interface HttpAnswer {
  readonly status: number
  readonly body: Json
}

/** Without an answer, or with one of these, the same request is sent again. */
const AGAIN: ReadonlySet<number> = new Set([202, 502, 503, 504])

/**
 * A program that speaks HTTP and follows the three rules of docs/http.md. It also hangs up now and then, at any byte of an
 * answer, and sends the same request again through another gateway.
 */
export class HttpSession implements LoadSession {
  readonly id: number
  readonly #gateways: readonly string[]
  readonly #agent: HttpAgent
  readonly #random: Random
  readonly #session: string
  readonly #timer: NodeJS.Timeout
  #turn = 0
  #isCut = false

  private constructor(gateways: readonly string[], agent: HttpAgent, random: Random, session: string) {
    this.#agent = agent
    this.#gateways = gateways
    this.#random = random
    this.#session = session
    this.id = Number.parseInt(session, 10)
    this.#timer = setInterval(() => void this.#renew(), limits.sessionTtlMs / 4)
  }

  static async open(
    gateways: readonly string[],
    tls: TlsFiles | undefined,
    client: string,
    seed: number,
  ): Promise<HttpSession> {
    const secureContext = tls && createSecureContext(readTls(tls))
    const agent = secureContext
      ? new HttpsAgent({ keepAlive: true, secureContext })
      : new HttpAgent({ keepAlive: true })
    const body = JSON.stringify({
      namespace: NAMESPACE,
      client,
      ttlMs: limits.sessionTtlMs,
      key: randomUUID(),
    })
    const headers = { 'content-type': 'application/json' }
    for (let turn = 0; ; turn++) {
      const url = `${gateways[turn % gateways.length]}/v1/sessions`
      const answer = await ask(url, { method: 'POST', headers, body, agent }).catch(() => undefined)
      const session = answer?.body.session
      if (typeof session === 'string') return new HttpSession(gateways, agent, new Random(seed), session)
      if (turn === limits.gatewayTries) throw new TrancaError('http', `no session: ${JSON.stringify(answer)}`)
      await delay(limits.pollMs)
    }
  }

  readonly request: LoadSession['request'] = async ({ op, ...fields }) => {
    const isRead = operations[op].kind === 'read'
    const { owner = 'main', ...rest } = fields as Json
    const headers = {
      'tranca-session': this.#session,
      'tranca-owner': String(owner),
      ...(!isRead && { 'idempotency-key': randomUUID(), 'content-type': 'application/json' }),
    }
    const path = isRead ? `/v1/ops/${op}?${queryOf(rest)}` : `/v1/ops/${op}`
    const sent = isRead ? { headers } : { method: 'POST', headers, body: JSON.stringify(rest) }
    const { status, body } = await this.#untilAnswered(path, sent)
    if (status === 200) return body as never
    const { type, status: _status, detail: _detail, ...detail } = body
    if (status === 410) throw new TrancaError('sessionLost', `${op}: ${String(type)}`)
    throw new RefusedError(op, String(type), detail)
  }

  readonly close: LoadSession['close'] = async ({ deadlineMs } = {}) => {
    clearInterval(this.#timer)
    this.#isCut = deadlineMs === 0
    if (!this.#isCut) await this.#untilAnswered(`/v1/sessions/${this.#session}`, { method: 'DELETE' })
  }

  async #untilAnswered(path: string, init: RequestInit): Promise<HttpAnswer> {
    for (;;) {
      if (this.#isCut) throw new TrancaError('closed', 'the program was cut off')
      const url = this.#gateways[this.#turn++ % this.#gateways.length]!
      const hangsUp = this.#random.chance(limits.hangUpShare)
      const timeoutMs = hangsUp ? this.#random.between(0, limits.hangUpMsMax) : limits.patienceMs
      const signal = AbortSignal.timeout(Math.ceil(timeoutMs))
      const answer = await ask(url + path, { ...init, agent: this.#agent, signal }).catch(() => undefined)
      if (answer !== undefined && !AGAIN.has(answer.status)) return answer
      await delay(limits.pollMs)
    }
  }

  async #renew(): Promise<void> {
    const path = `/v1/sessions/${this.#session}/alive`
    // If the session is lost, the next command says so.
    await this.#untilAnswered(path, { method: 'PUT' }).catch(() => undefined)
  }
}

async function ask(url: string, init: RequestInit): Promise<HttpAnswer> {
  const { status, text } = await request(url, init)
  return { status, body: text === '' ? {} : (JSON.parse(text) as Json) }
}

/** `scope.company=01`: parts of a structure have a dot. */
function queryOf(fields: Json, before = ''): string {
  return Object.entries(fields)
    .map(([name, value]) =>
      typeof value === 'object' && value !== null
        ? queryOf(value as Json, `${before}${name}.`)
        : `${before}${name}=${encodeURIComponent(String(value))}`,
    )
    .join('&')
}
