import { randomUUID } from 'node:crypto'
import type { Driver } from '../driver.ts'
import { type AnyStage, after, type Scenario, Steps } from '../stage.ts'
import type { RudeGateways } from './rude-gateways.ts'

const lookMs = 50
const otherTtlMs = 120_000

/** A client that speaks HTTP, and gateways that misbehave. Each scenario has a namespace of its own. */
export class HttpStage extends Steps implements AnyStage {
  readonly gateways: RudeGateways
  readonly #namespace: string
  /** The session of somebody else. */
  #other: Promise<string> | undefined

  constructor(gateways: RudeGateways, driver: Driver, { isParallel }: Pick<Scenario, 'isParallel'>) {
    const namespace = `kit-${randomUUID()}`
    super(driver, { addresses: gateways.urls, namespace, isParallel })
    this.gateways = gateways
    this.#namespace = namespace
  }

  /** Somebody else takes a lock, and waits for it for a moment if need be. */
  readonly take = async (name: string): Promise<void> => {
    await this.#ask('lock.acquire', { locks: [{ name, mode: 'exclusive' }], waitMs: 10_000 })
  }

  /** And gives it back. */
  readonly give = async (name: string): Promise<void> => {
    await this.#ask('lock.release', { names: [name] })
  }

  /** The owner who has a lock; undefined: nobody. */
  readonly holderOf = async (name: string): Promise<string | undefined> => {
    return (await this.#look(name)).holders[0]?.owner
  }

  readonly whenWaiting = async (name: string): Promise<void> => {
    while ((await this.#look(name)).queue.length === 0) await after(lookMs)
  }

  readonly holdAnswers = (op: string, until: () => Promise<void>): void => {
    this.gateways.conduct = ({ what }) => (what === `POST /v1/ops/${op}` ? { until } : undefined)
  }

  readonly renewals = (): number => this.gateways.arrived.filter(({ what }) => what.endsWith('/alive')).length

  readonly endSession = async (): Promise<void> => {
    const session = this.gateways.arrived.find((arrived) => arrived.session !== undefined)?.session
    await this.#send('DELETE', `/v1/sessions/${session}`, {})
  }

  readonly command = (op: string, fields: object): Promise<void> => this.#ask(op, fields)

  readonly read = (op: string): Promise<unknown> => this.#send('GET', `/v1/ops/${op}`, {})

  readonly knowsReasons = false

  readonly unheard = async (work: () => Promise<void>): Promise<void> => {
    const { gateways } = this
    gateways.conduct = () => ({ isDone: false })
    gateways.cutAll()
    await work()
    gateways.conduct = () => undefined
  }

  readonly holdAll = (until: (() => Promise<void>) | undefined, only?: 'locks'): void => {
    const isHeld = (what: string) =>
      only === undefined || /^POST \/v1\/(locks|ops\/lock\.acquire)$/.test(what)
    this.gateways.conduct = ({ what }) => (until && isHeld(what) ? { until } : undefined)
  }

  readonly refuseAll = (): string => {
    this.gateways.conduct = () => ({ instead: { status: 502, body: 'Bad Gateway' } })
    this.gateways.cutAll()
    return '502'
  }

  async #look(name: string): Promise<{ holders: { owner: string }[]; queue: object[] }> {
    const query = new URLSearchParams({ namespace: this.#namespace, name })
    return (await this.#send('GET', `/v1/ops/lock.get?${query}`, {})) as never
  }

  async #ask(op: string, fields: object): Promise<void> {
    this.#other ??= this.#begin()
    await this.#send(
      'POST',
      `/v1/ops/${op}`,
      { 'tranca-session': await this.#other, 'tranca-owner': 'other' },
      fields,
    )
  }

  async #begin(): Promise<string> {
    const terms = { namespace: this.#namespace, client: 'other', ttlMs: otherTtlMs }
    return ((await this.#send('POST', '/v1/sessions', {}, terms)) as { session: string }).session
  }

  async #send(method: string, path: string, more: Record<string, string>, body?: object): Promise<unknown> {
    const headers = { 'content-type': 'application/json', 'idempotency-key': randomUUID(), ...more }
    const sent = body && { body: JSON.stringify(body) }
    const answer = await fetch(this.gateways.target + path, { method, headers, ...sent })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`the kit's own request: ${method} ${path}: ${text}`)
    return text === '' ? {} : JSON.parse(text)
  }
}
