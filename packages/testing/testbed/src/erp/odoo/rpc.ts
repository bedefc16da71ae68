import { DrillError } from '../../errors.ts'

const ANSWER_MS_MAX = 120_000

/** Odoo has answered with an error. */
export class OdooError extends DrillError {
  /** The Python class. The browser shows a `UserError` as a plain message, and most others with a traceback. */
  readonly kind: string

  constructor(kind: string, message: string) {
    super('COMMAND_FAILED', `Odoo answered ${kind}: ${message}`)
    this.kind = kind
  }
}

/** The calls that the browser of a signed-in user makes. */
export class Session {
  readonly #url: string
  #cookie = ''

  private constructor(url: string) {
    this.#url = url
  }

  static async signIn(
    { url, database }: { url: string; database: string },
    password: string,
  ): Promise<Session> {
    const session = new Session(url)
    await session.#send('web/session/authenticate', { db: database, login: 'admin', password })
    return session
  }

  call<T = number>(model: string, method: string, args: readonly unknown[], kwargs: object = {}): Promise<T> {
    return this.#send('web/dataset/call_kw', { model, method, args, kwargs }) as Promise<T>
  }

  async #send(path: string, params: object): Promise<unknown> {
    const answer = await fetch(`${this.#url}${path}`, {
      method: 'POST',
      headers: { cookie: this.#cookie, 'content-type': 'application/json' },
      body: JSON.stringify({ params }),
      signal: AbortSignal.timeout(ANSWER_MS_MAX),
    })
    const text = await answer.text()
    if (!answer.ok) throw new OdooError(`HTTP ${answer.status}`, answer.statusText)
    this.#cookie = /session_id=[^;]+/.exec(answer.headers.get('set-cookie') ?? '')?.[0] ?? this.#cookie
    const { result, error } = JSON.parse(text) as {
      result?: unknown
      error?: { data: { name: string; message: string } }
    }
    if (error !== undefined) throw new OdooError(error.data.name, error.data.message)
    return result
  }
}
