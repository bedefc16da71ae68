import { timingSafeEqual } from 'node:crypto'
import type { Exchange } from '@tranca/http'
import { Attempts } from '@tranca/http'
import { isPassword } from '@tranca/web/server'
import { address } from '../checks.ts'
import { stepOfCode } from '../people/second-factor.ts'
import { findToken, giveToken, hashOf, type Token } from '../people/tokens.ts'
import { invalid, refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import { companiesOf, type Visit } from './visit.ts'

const passwordMax = 128

/** People who have signed in with a browser, and programs of the desk with a token. */
export class SignIns {
  readonly service: Service
  readonly attempts: Attempts
  readonly #isTls: boolean

  /** @param isTls true if browsers reach the portal by HTTPS, directly or through a proxy */
  constructor(service: Service, isTls: boolean) {
    this.service = service
    this.attempts = new Attempts(service.now)
    this.#isTls = isTls
  }

  /**
   * Begins a sign-in and sets its cookie.
   *
   * @throws HttpError `unauthenticated`, `codeNeeded`, `wrongCode`, `tooManyAttempts`
   */
  async begin(exchange: Exchange, question: Readonly<Record<string, unknown>>): Promise<Visit> {
    const { password, code = '' } = question
    const email = address(question.email, 'email')
    if (typeof password !== 'string' || password.length > passwordMax) {
      throw invalid('password', undefined, `a text of at most ${passwordMax} characters`)
    }
    if (typeof code !== 'string') throw invalid('code', code, 'six digits')
    const attemptsLeft = this.attempts.begin(email, exchange.remote)
    const { store, now } = this.service
    const person = await store.db
      .selectFrom('people')
      .selectAll()
      .where('email', '=', email)
      .executeTakeFirst()
    if (!(await isPassword(person?.password ?? '', password)) || person === undefined) {
      throw refusal('unauthenticated', 'the address or the password is wrong', { attemptsLeft })
    }
    if (person.totp !== '') {
      if (code === '') {
        this.attempts.forget(email, exchange.remote)
        throw refusal('codeNeeded', 'a code of the authenticator program is needed', { field: 'code' })
      }
      const step = stepOfCode(person.totp, code, now(), person.totpStep)
      // The condition makes sure that two sign-ins at the same time do not use one code.
      const used =
        step !== undefined &&
        (await store.db
          .updateTable('people')
          .set({ totpStep: step })
          .where('email', '=', email)
          .where('totpStep', '<', step)
          .executeTakeFirst())
      if (!used || used.numUpdatedRows === 0n) {
        throw refusal('wrongCode', 'the code is wrong, or was used already', { attemptsLeft })
      }
    }
    this.attempts.succeed(email, exchange.remote)
    const { mark } = person
    const { token } = await giveToken(store.db, { kind: 'signIn', email, mark, nowMs: now() })
    await store.db.updateTable('people').set({ lastSignInMs: now() }).where('email', '=', email).execute()
    const companies = await companiesOf(store.db, email)
    if (companies.length === 1) await this.#choose(token, companies[0]!.taxId)
    this.#setCookie(exchange, token, 12 * 3_600)
    return (await this.#visitOf(exchange, 'signIn', token))!
  }

  async end(exchange: Exchange): Promise<void> {
    await this.service.store.db
      .deleteFrom('tokens')
      .where('hash', '=', hashOf(this.#cookieOf(exchange)))
      .execute()
    this.#setCookie(exchange, '', 0)
  }

  /** Changes the company whose pages are shown. @throws HttpError `unknown` */
  async switchTo(exchange: Exchange, visit: Visit, taxId: string): Promise<Visit> {
    if (!visit.companies.some((company) => company.taxId === taxId)) {
      throw refusal('unknown', 'this company is not yours', { field: 'taxId', value: taxId })
    }
    await this.#choose(this.#cookieOf(exchange), taxId)
    return (await this.#visitOf(exchange, 'signIn', this.#cookieOf(exchange)))!
  }

  /**
   * Identifies the caller of a request.
   *
   * @throws HttpError `unauthenticated`; `denied` for an action that does not come from a page of the portal
   */
  async of(exchange: Exchange): Promise<Visit> {
    const program = /^Bearer (\S+)$/.exec(exchange.header('authorization') ?? '')?.[1]
    const visit =
      program === undefined
        ? await this.#visitOf(exchange, 'signIn', this.#cookieOf(exchange))
        : await this.#visitOf(exchange, 'program', program)
    if (visit === undefined) throw refusal('unauthenticated', 'nobody has signed in')
    const isAction = exchange.method !== 'GET' && exchange.method !== 'HEAD'
    if (program === undefined && isAction && !isSame(exchange.header('tranca-page') ?? '', visit.page)) {
      const detail = { field: 'Tranca-Page', value: 'another', expected: 'the `page` of GET /v1/portal/me' }
      throw refusal('denied', 'the request does not come from the page that signed in', detail)
    }
    // Tabs of a browser share the sign-in, and each one names the company that it shows.
    const named = program === undefined ? namedCompany(exchange) : undefined
    if (named === undefined) return visit
    return { ...visit, company: visit.companies.find(({ taxId }) => taxId === named) }
  }

  async #visitOf(exchange: Exchange, kind: Token['kind'], secret: string): Promise<Visit | undefined> {
    if (secret === '') return undefined
    const { service } = this
    const { db } = service.store
    const token = await findToken(db, kind, secret, service.now())
    if (token === undefined) return undefined
    const person = await db
      .selectFrom('people')
      .select(['email', 'name', 'language', 'totp', 'desk', 'mark'])
      .where('email', '=', token.email)
      .executeTakeFirst()
    // A token ends when its person is removed or changes the password.
    if (person === undefined || person.mark !== token.mark) return undefined
    const companies = await companiesOf(db, person.email)
    return {
      service,
      email: person.email,
      person,
      companies,
      company: companies.find(({ taxId }) => taxId === token.taxId),
      page: token.page,
      address: exchange.remote,
      agent: exchange.header('user-agent')?.slice(0, 200) ?? '',
    }
  }

  async #choose(token: string, taxId: string): Promise<void> {
    await this.service.store.db
      .updateTable('tokens')
      .set({ taxId })
      .where('hash', '=', hashOf(token))
      .execute()
  }

  /**
   * The name of the sign-in cookie. The prefix `__Host-` makes browsers accept it only over HTTPS, and only for this
   * host.
   */
  get #cookie(): string {
    return this.#isTls ? '__Host-tranca-portal' : 'tranca-portal'
  }

  #cookieOf(exchange: Exchange): string {
    return exchange.cookie(this.#cookie) ?? ''
  }

  #setCookie({ response }: Exchange, token: string, seconds: number): void {
    const secure = this.#isTls ? '; Secure' : ''
    const value = `${this.#cookie}=${token}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Strict${secure}`
    response.setHeader('set-cookie', value)
  }
}

/**
 * Returns the company that a request names in its header, or in its query, because a download link has no headers.
 *
 * @throws HttpError `invalid`
 */
function namedCompany(exchange: Exchange): string | undefined {
  const header = exchange.header('tranca-company')
  if (header === undefined) return exchange.query.get('company') ?? undefined
  try {
    return decodeURIComponent(header)
  } catch {
    throw invalid('Tranca-Company', header, 'a tax id, URL-encoded')
  }
}

function isSame(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)]
  return left.length === right.length && left.length > 0 && timingSafeEqual(left, right)
}
