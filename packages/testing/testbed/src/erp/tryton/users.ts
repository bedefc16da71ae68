import { setTimeout as pause } from 'node:timers/promises'
import type { Company } from './company.ts'
import { InvoiceClient, TrytonError } from './rpc.ts'

interface User {
  readonly login: string
  readonly client: InvoiceClient
  /** The user's own server comes first. */
  readonly urls: readonly string[]
}

export const LOGINS = ['user1', 'user2', 'user3', 'user4'] as const

const PAUSE_MS_MAX = 1_000
/** The date moves on often, so a number that is issued late would have a later date than its successors. */
const INVOICES_PER_DAY = 5
const DAYS_MAX = 364

/** Users who post invoices through Tryton's JSON-RPC, and repeat a request that failed, as people do. */
export class Users {
  /** The invoices of which a server has said that they are posted. */
  readonly posted: number[] = []
  readonly sessionKeys: string[] = []
  /** Requests that a server refused because the user was not signed in. */
  signedOutCount = 0
  lastFailure = ''
  readonly #stop = new AbortController()
  readonly #working: Promise<void>[] = []

  /** Signs all users in, and starts their work. */
  async start(urls: readonly string[], company: Company): Promise<void> {
    const users: User[] = []
    for (const [index, login] of LOGINS.entries()) {
      const own = index % 2 === 0 ? urls : urls.toReversed()
      const client = await InvoiceClient.signIn(own[0]!, company, login)
      this.sessionKeys.push(client.sessionKey)
      users.push({ login, client, urls: own })
    }
    this.#working.push(...users.map((user) => this.#work(user)))
  }

  /** Resolves when the requests that have begun are answered. */
  async stop(): Promise<void> {
    this.#stop.abort()
    await Promise.all(this.#working)
  }

  async #work({ login, client, urls }: User): Promise<void> {
    let draft: number | undefined
    let server = 0
    while (!this.#stop.signal.aborted) {
      try {
        const day = Math.min(DAYS_MAX, Math.floor(this.posted.length / INVOICES_PER_DAY))
        draft ??= (await client.create(urls[server]!, day))[0]!
        await client.post(urls[server]!, draft)
        this.posted.push(draft)
        draft = undefined
        server = 0
      } catch (error) {
        this.lastFailure = `${login}: ${(error as Error).message}`
        if (error instanceof TrytonError && error.status === 401) this.signedOutCount += 1
        // Tryton refuses an invoice if one with a later date has a number. The user leaves the draft and writes a new one.
        if (this.lastFailure.includes('To number the invoice')) draft = undefined
        if (!(error instanceof TrytonError) || this.lastFailure.includes('Tranca')) server = 1 - server
      }
      await pause(Math.random() * PAUSE_MS_MAX)
    }
  }
}
