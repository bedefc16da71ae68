import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateKeyPair } from '@tranca/license-key'
import { Marks, type Signer, Signing } from '@tranca/vendor/signing'
import { hashPassword } from '@tranca/web/server'
import type { Actions, Question, Reads, RouteAnswer } from '../../src/api/index.ts'
import { importContracts } from '../../src/desk/contracts.ts'
import { type PortalServer, type Service, type Store, startServer } from '../../src/index.ts'
import { codeAt, stepAt } from '../../src/people/second-factor.ts'
import type { Hook } from '../../src/service.ts'
import { checkAnswer } from './answer-check.ts'
import { openFreshStore } from './fresh-store.ts'

export const DAY_MS = 86_400_000
export const password = 'uma senha comprida'
/** A secret in base32; `hands.code()` gives its codes. */
export const secret = 'JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP'

/** The service with a clock that the test moves, and its signing rules in this process. */
export interface Hands {
  readonly service: Service
  readonly server: PortalServer
  readonly publicKeyPem: string
  readonly log: string[]
  readonly marks: Marks
  /** Webhooks may be added. */
  readonly hooks: Hook[]
  nowMs: number
  close(): Promise<void>
  /** Somebody with a password and a second factor, who accepts all invitations. */
  person(email: string, of?: { readonly desk?: 'clerk' | 'supervisor' | 'reader' }): Promise<Browser>
}

/**
 * @param opened undefined: an empty one
 * @param from the service whose signing process this one has, too
 */
export async function openHands(opened?: Store, from?: Hands): Promise<Hands> {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-portal-'))
  const { privateKeyPem, publicKeyPem } = generateKeyPair()
  const log: string[] = []
  const hooks: Hook[] = []
  const store = opened ?? (await openFreshStore())
  const marks = await Marks.open(join(folder, 'signed.log'))
  const hands = { nowMs: from?.nowMs ?? Date.parse('2026-12-01T12:00:00-03:00') }
  const now = () => hands.nowMs
  const signing = new Signing({ privateKeys: [privateKeyPem], marks, now })
  const signer: Signer = {
    ask: (name, question) => signing.answer(name, question),
    close: async () => undefined,
  }
  const service: Service = {
    store,
    signer: from?.service.signer ?? signer,
    now,
    settings: { url: 'http://localhost', vendor: 'Example ERP', phone: '(11) 4003-0000', language: 'pt-BR' },
    hooks,
    log: (line) => log.push(line),
  }
  const server = await startServer(service, { listen: '127.0.0.1:0' })
  return Object.assign(hands, {
    service,
    server,
    marks,
    hooks,
    publicKeyPem: from?.publicKeyPem ?? publicKeyPem,
    log,
    async person(email: string, { desk }: { readonly desk?: 'clerk' | 'supervisor' | 'reader' } = {}) {
      const row = {
        name: email,
        language: 'pt-BR' as const,
        password: await hashed,
        totp: secret,
        totpStep: 0,
        desk: desk ?? null,
      }
      await store.db
        .insertInto('people')
        .values({ email, lastSignInMs: null, ...row })
        .onConflict((conflict) => conflict.column('email').doUpdateSet(row))
        .execute()
      const browser = new Browser(server.url)
      const me = await browser.do('signIn', { email, password, code: codeAt(secret, stepAt(hands.nowMs)) })
      for (const { customer } of me.invitations)
        await browser.do('answerInvitation', { customer, accept: true })
      if (me.invitations.length > 0 && me.company === undefined) {
        await browser.do('switchCompany', { taxId: (await browser.ask('me', {})).companies[0]!.taxId })
      }
      return browser
    },
    async close() {
      await server.close()
      await store.close()
      await marks.close()
      rmSync(folder, { recursive: true, force: true })
    },
  })
}

const hashed = hashPassword(password)

/** A customer with one company and a contract, and its administrator. */
export async function customer(hands: Hands, id: string): Promise<Browser> {
  const contract = {
    contract: `${id}-1`,
    customer: { id, name: `${id} S.A.` },
    company: { taxId: `${id}-0001`, name: id },
    validUntil: '2027-11-30',
    products: [{ id: 10, quantity: 60 }, { id: 20, quantity: 10 }, { id: 70 }],
  }
  await importContracts(hands.service, [contract], { by: 'test', isPreview: false })
  const email = `admin@${id}.example`
  const { db } = hands.service.store
  await db
    .insertInto('people')
    .values({ email, name: email, language: 'pt-BR', desk: null, lastSignInMs: null })
    .execute()
  await db.insertInto('members').values({ email, customer: id, role: 'administrator' }).execute()
  return hands.person(email)
}

/** What a page does: it keeps the cookie, and shows the token of its page. */
export class Browser {
  readonly #url: string
  #cookie = ''
  #page = ''
  #headers: Readonly<Record<string, string>> = {}

  constructor(url: string) {
    this.#url = url
  }

  /** The same person at a server that was started again. */
  at(url: string): Browser {
    const again = new Browser(url)
    again.#cookie = this.#cookie
    again.#page = this.#page
    return again
  }

  /** Another tab of this browser, which shows this company. */
  showing(taxId: string): Browser {
    const tab = this.at(this.#url)
    tab.#headers = { 'tranca-company': encodeURIComponent(taxId) }
    return tab
  }

  async ask<Name extends keyof Reads>(name: Name, question: Question<Name>): Promise<RouteAnswer<Name>> {
    const query = new URLSearchParams(question as Record<string, string>)
    return (await this.fetch(`${name}?${query}`)) as RouteAnswer<Name>
  }

  async do<Name extends keyof Actions>(name: Name, question: Question<Name>): Promise<RouteAnswer<Name>> {
    const answer = await this.fetch(name, { method: 'POST', body: JSON.stringify(question) })
    if (typeof answer === 'object' && answer !== null && 'page' in answer) this.#page = String(answer.page)
    return answer as RouteAnswer<Name>
  }

  async fetch(
    path: string,
    init: { readonly method?: string; readonly body?: string } = {},
  ): Promise<unknown> {
    const response = await fetch(`${this.#url}/v1/portal/${path}`, {
      ...init,
      headers: {
        ...this.#headers,
        'content-type': 'application/json',
        'tranca-page': this.#page,
        cookie: this.#cookie,
      },
    })
    this.#cookie = response.headers.get('set-cookie')?.split(';')[0] ?? this.#cookie
    const text = await response.text()
    const answer: unknown = response.headers.get('content-type')?.includes('json') ? JSON.parse(text) : text
    if (!response.ok)
      throw Object.assign(new Error(text), answer, { code: (answer as { type?: string }).type })
    if (typeof answer !== 'string') checkAnswer(path.replace(/\?.*/, '').replace('/', '.'), answer)
    return answer
  }
}
