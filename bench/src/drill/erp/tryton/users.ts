import { setTimeout as pause } from 'node:timers/promises'
import { DrillError } from '../../errors.ts'
import { DATABASE } from './server.ts'

/** What company.py prints. */
export interface Company {
  /** The ids of the records to which an invoice refers. */
  readonly invoice: Readonly<Record<string, number>> & { readonly company: number }
  readonly revenue: number
  readonly invoicesBefore: number
}

interface User {
  readonly login: string
  readonly authorization: string
  /** The user's own server comes first. */
  readonly urls: readonly string[]
}

export const LOGINS = ['user1', 'user2', 'user3', 'user4'] as const

const ANSWER_MS_MAX = 20_000
const PAUSE_MS_MAX = 1_000
/** The date moves on often, so a number that is issued late would have a later date than its successors. */
const INVOICES_PER_DAY = 2
const DAYS_MAX = 364

/** Users who post invoices through Tryton's JSON-RPC, and repeat a request that failed, as people do. */
export class Users {
  /** The invoices of which a server has said that they are posted. */
  readonly posted: number[] = []
  readonly sessionKeys: string[] = []
  /** Requests that a server refused because the user was not signed in. */
  signedOutCount = 0
  lastFailure = ''
  readonly #company: Company
  readonly #year: number
  readonly #stop = new AbortController()
  readonly #working: Promise<void>[] = []

  constructor(company: Company, year: number) {
    this.#company = company
    this.#year = year
  }

  /** Signs all users in, and starts their work. */
  async start(urls: readonly string[], password: string, signal: AbortSignal): Promise<void> {
    const users: User[] = []
    for (const [index, login] of LOGINS.entries()) {
      const own = index % 2 === 0 ? urls : urls.toReversed()
      const answer = await send(own[0]!, {}, 'common.db.login', [login, { password }], signal)
      const [id, key] = (await resultOf(answer)) as [number, string]
      this.sessionKeys.push(key)
      users.push({ login, authorization: `Session ${btoa(`${login}:${id}:${key}`)}`, urls: own })
    }
    this.#working.push(...users.map((user) => this.#work(user)))
  }

  /** Resolves when the requests that have begun are answered. */
  async stop(): Promise<void> {
    this.#stop.abort()
    await Promise.all(this.#working)
  }

  async #work(user: User): Promise<void> {
    let draft: { readonly id: number; readonly day: number } | undefined
    let server = 0
    while (!this.#stop.signal.aborted) {
      const call = (method: string, ...params: unknown[]) =>
        this.#call(user, user.urls[server]!, method, params)
      try {
        const day = Math.min(DAYS_MAX, Math.floor(this.posted.length / INVOICES_PER_DAY))
        draft ??= { id: ((await call('create', [this.#newInvoice(day)])) as [number])[0], day }
        await call('post', [draft.id])
        this.posted.push(draft.id)
        draft = undefined
        server = 0
      } catch (error) {
        this.lastFailure = `${user.login}: ${(error as Error).message}`
        // Tryton refuses an invoice if one with a later date has a number. The user leaves the draft and writes a new one.
        if (this.lastFailure.includes('To number the invoice')) draft = undefined
        if (!(error instanceof DrillError) || this.lastFailure.includes('Tranca')) server = 1 - server
      }
      await pause(Math.random() * PAUSE_MS_MAX)
    }
  }

  async #call({ authorization }: User, url: string, method: string, params: unknown[]): Promise<unknown> {
    const { company } = this.#company.invoice
    const all = [...params, { company, companies: [company] }]
    const signal = AbortSignal.timeout(ANSWER_MS_MAX)
    const answer = await send(url, { authorization }, `model.account.invoice.${method}`, all, signal)
    if (answer.status === 401) this.signedOutCount += 1
    return resultOf(answer)
  }

  #newInvoice(day: number): object {
    const date = new Date(Date.UTC(this.#year, 0, 1 + day))
    const { invoice, revenue } = this.#company
    const line = { account: revenue, quantity: 1, unit_price: { __class__: 'Decimal', decimal: '10' } }
    return {
      ...invoice,
      type: 'out',
      invoice_date: {
        __class__: 'date',
        year: this.#year,
        month: date.getUTCMonth() + 1,
        day: date.getUTCDate(),
      },
      lines: [['create', [{ ...line, company: invoice.company, currency: invoice.currency }]]],
    }
  }
}

function send(
  url: string,
  headers: Readonly<Record<string, string>>,
  method: string,
  params: unknown[],
  signal: AbortSignal,
): Promise<Response> {
  const body = JSON.stringify({ id: 1, method, params })
  const all = { ...headers, 'content-type': 'application/json' }
  return fetch(`${url}${DATABASE}/`, { method: 'POST', headers: all, body, signal })
}

/** @throws DrillError if the server answered with an error */
async function resultOf(answer: Response): Promise<unknown> {
  const text = await answer.text()
  const body = answer.ok
    ? (JSON.parse(text) as { result?: unknown; error?: unknown })
    : { error: answer.status }
  if (body.error === undefined) return body.result
  throw new DrillError('COMMAND_FAILED', `Tryton answered ${JSON.stringify(body.error)}`)
}
