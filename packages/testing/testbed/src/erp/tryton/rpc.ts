import { DrillError } from '../../errors.ts'
import type { Company } from './company.ts'

const ANSWER_MS_MAX = 20_000

/** Tryton has answered with an error. */
export class TrytonError extends DrillError {
  readonly status: number

  constructor(status: number, error: unknown) {
    super('COMMAND_FAILED', `Tryton answered ${JSON.stringify(error)}`)
    this.status = status
  }
}

/** A signed-in user's calls to Tryton's JSON-RPC. Each `url` is that of a server. */
export class InvoiceClient {
  readonly sessionKey: string
  readonly #authorization: string
  readonly #company: Company

  private constructor(company: Company, login: string, [id, key]: [number, string]) {
    this.sessionKey = key
    this.#authorization = `Session ${btoa(`${login}:${id}:${key}`)}`
    this.#company = company
  }

  static async signIn(url: string, company: Company, login: string): Promise<InvoiceClient> {
    const { database, password } = company
    const session = await send(`${url}${database}/`, {}, 'common.db.login', [login, { password }])
    return new InvoiceClient(company, login, session as [number, string])
  }

  /** Writes drafts for a day of the company's year, counted from 0. Returns their ids. */
  async create(url: string, day: number, count = 1): Promise<number[]> {
    const { invoice, revenue, year } = this.#company
    const line = { account: revenue, quantity: 1, unit_price: { __class__: 'Decimal', decimal: '10' } }
    const draft = {
      ...invoice,
      type: 'out',
      invoice_date: dateOf(year, day),
      // Tryton asks a question about an invoice that is overdue when it is posted.
      payment_term_date: dateOf(year + 3, 0),
      lines: [['create', [{ ...line, company: invoice.company, currency: invoice.currency }]]],
    }
    return (await this.#call(url, 'create', Array(count).fill(draft))) as number[]
  }

  async post(url: string, id: number): Promise<void> {
    await this.#call(url, 'post', [id])
  }

  #call(url: string, method: string, argument: unknown): Promise<unknown> {
    const { database, invoice } = this.#company
    const params = [argument, { company: invoice.company, companies: [invoice.company] }]
    const headers = { authorization: this.#authorization }
    return send(`${url}${database}/`, headers, `model.account.invoice.${method}`, params)
  }
}

function dateOf(year: number, day: number): object {
  const date = new Date(Date.UTC(year, 0, 1 + day))
  return { __class__: 'date', year, month: date.getUTCMonth() + 1, day: date.getUTCDate() }
}

async function send(
  url: string,
  headers: Readonly<Record<string, string>>,
  method: string,
  params: unknown[],
): Promise<unknown> {
  const answer = await fetch(url, {
    method: 'POST',
    headers: { ...headers, 'content-type': 'application/json' },
    body: JSON.stringify({ id: 1, method, params }),
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  })
  const text = await answer.text()
  const body = answer.ok
    ? (JSON.parse(text) as { result?: unknown; error?: unknown })
    : { error: answer.status }
  if (body.error === undefined) return body.result
  throw new TrytonError(answer.status, body.error)
}
