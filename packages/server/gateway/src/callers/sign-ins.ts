import { randomBytes, timingSafeEqual } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { Admin, Session } from '@tranca/client'
import type { Principal } from '@tranca/client/internal'
import { badField, type Exchange, HttpError } from '@tranca/http'
import { expect, expecting } from '@tranca/messages'
import { limits } from '../limits.ts'
import type { AuditTrail } from './audit-trail.ts'
import type { Caller, Proof } from './caller.ts'
import { PasswordChecks } from './password-checks.ts'
import type { People, Person } from './people.ts'

/** The credentials of a sign-in: a token, or the person whose name and password were verified. */
type SignInCredentials =
  Extract<Proof, { kind: 'token' }> | { readonly kind: 'person'; readonly person: Person }

type Method = 'password' | 'directory' | 'token'

interface SignIn {
  readonly id: string
  shown: SignInCredentials
  /** The name and role that the user had when signing in. */
  readonly principal: Principal
  readonly address: string
  /**
   * The time of the last attempt to check that the signed-in person is still allowed. `confirmedMs` is the time of the
   * last check that succeeded.
   */
  checkedMs: number
  confirmedMs: number
  /**
   * Resolves when the latest check that the signed-in person is still allowed has ended, or when requests should stop
   * waiting for that check.
   */
  checking?: Promise<void>
  /**
   * The pending lookup that asks the leader to confirm a person who signed in provisionally, while there was no leader.
   */
  confirming?: Promise<void> | undefined
  /**
   * The CSRF token of the sign-in. The web page sends the token in the header `Tranca-Page` with every request that
   * changes something. Other sites cannot read the token.
   */
  readonly page: string
  readonly endMs: number
  usedMs: number
}

/** The details of a sign-in that are sent to the web page. */
interface SignInDetails {
  readonly page: string
  readonly method: Method
  readonly passwordHelp?: string
  readonly isProvisional?: true
}

/**
 * A summary of all sign-ins of one user name. The role, method and address are those of the most recently used sign-in.
 */
export interface SignedIn extends Principal {
  readonly method: Method
  readonly address: string
  readonly count: number
  readonly idleMs: number
}

/**
 * The sign-ins of people who use a browser. An `HttpOnly` cookie identifies each sign-in and replaces the password or
 * token in later requests. Sign-ins are kept only in this gateway's memory, so they end when the gateway stops.
 */
export class SignIns {
  readonly #isTls: boolean
  readonly #people: People | undefined
  readonly #admin: () => Promise<Admin>
  readonly #signIns = new Map<string, SignIn>()
  readonly #checks: PasswordChecks

  /**
   * @param admin returns a connection to the cluster with the gateway's own rights, through which `people` looks up
   *   accounts
   */
  constructor(
    isTls: boolean,
    people: People | undefined,
    admin: () => Promise<Admin>,
    trail: Pick<AuditTrail, 'record'>,
  ) {
    this.#isTls = isTls
    this.#people = people
    this.#admin = admin
    this.#checks = new PasswordChecks(trail, { localUsersOnly: people?.hasDirectory !== true })
  }

  /**
   * Reads the credentials in the body of a sign-in request: `{token}` or `{name, password}`. A password is verified at
   * once, and a token is returned unchecked.
   *
   * @throws HttpError if the body is invalid or the password is not accepted
   */
  async read(exchange: Exchange): Promise<SignInCredentials> {
    const { token, name, password } = await exchange.json(limits.strangerBodySizeMax)
    if (typeof token === 'string' && token !== '') return { kind: 'token', token }
    if (!isPersonText(name)) throw badField('name', name, `${personText}, or a token`)
    if (!isPersonText(password)) throw badField('password', undefined, personText)
    return { kind: 'person', person: await this.#check(exchange, name, password) }
  }

  /** Begins a sign-in and sets its cookie. */
  begin(exchange: Exchange, shown: SignInCredentials, principal: Principal): SignInDetails {
    this.#dropEnded()
    const id = randomBytes(24).toString('base64url')
    const page = randomBytes(24).toString('base64url')
    const nowMs = performance.now()
    const times = { checkedMs: nowMs, confirmedMs: nowMs, endMs: nowMs + limits.signInMs, usedMs: nowMs }
    const signIn = { id, shown, principal, address: exchange.remote, page, ...times }
    this.#signIns.set(id, signIn)
    this.#setCookie(exchange, id, limits.signInMs / 1_000)
    return aboutOf(signIn)
  }

  /**
   * Ends the sign-in that the request's cookie identifies, and clears the cookie.
   *
   * @returns the name of the user who was signed out, or undefined if there was no sign-in
   */
  end(exchange: Exchange): string | undefined {
    const name = this.#find(exchange)?.principal.name
    this.#signIns.delete(this.#idOf(exchange))
    this.#setCookie(exchange, '', 0)
    return name
  }

  /**
   * Ends all sign-ins of a user name.
   *
   * @returns the number of sign-ins that were ended
   */
  endAll(name: string): number {
    const ended = this.#current().filter(({ principal }) => principal.name === name)
    for (const { id } of ended) this.#signIns.delete(id)
    return ended.length
  }

  /** Lists the signed-in users, one entry per name, with the most recently active user first. */
  list(): SignedIn[] {
    const people = new Map<string, SignedIn>()
    for (const { shown, principal, address, usedMs } of this.#current().sort((a, b) => b.usedMs - a.usedMs)) {
      const { name, role } = shown.kind === 'person' ? shown.person.who : principal
      const idleMs = Math.round(performance.now() - usedMs)
      const latest = people.get(name) ?? { name, role, method: methodOf(shown), address, idleMs, count: 0 }
      people.set(name, { ...latest, count: latest.count + 1 })
    }
    return [...people.values()]
  }

  /**
   * Returns the details of the request's sign-in, which a web page needs again after a reload. Returns undefined if
   * there is no sign-in.
   */
  about(exchange: Exchange): SignInDetails | undefined {
    const signIn = this.#find(exchange)
    return signIn && aboutOf(signIn)
  }

  /**
   * Changes the password of a signed-in local user (one who is not in the company's directory), and ends that user's
   * other sign-ins. The request body is `{password, newPassword}`.
   *
   * @param callerOf returns the caller, with its connection to the cluster, for the given credentials
   * @throws HttpError
   */
  async changePassword(exchange: Exchange, callerOf: (proof: Proof) => Promise<Caller>): Promise<void> {
    const people = this.#people
    const signIn = (await this.of(exchange)) && this.#find(exchange)
    const method = signIn && methodOf(signIn.shown)
    if (signIn === undefined || method !== 'password' || people?.setPassword === undefined) {
      throw badField('(sign-in)', method, expect('localSignIn'))
    }
    const { password, newPassword } = await exchange.json(limits.strangerBodySizeMax)
    if (!isPersonText(password)) throw badField('password', undefined, personText)
    if (!isPersonText(newPassword)) throw badField('newPassword', undefined, personText)
    const { name } = signIn.principal
    const before = await this.#check(exchange, name, password).catch(wrongPresentPassword)
    // Only administrators may write a password, so use the role `admin`. Keep the user's own name, so that the
    // cluster's history shows who made the change.
    const caller = await callerOf({ kind: 'checked', who: { name, role: 'admin' } })
    const set = (session: Session) => people.setPassword!(session, before, newPassword)
    const person = await caller.withSession(set, undefined, exchange)
    for (const other of this.#current()) {
      if (other.shown.kind === 'person' && other.principal.name === name && other !== signIn) {
        this.#signIns.delete(other.id)
      }
    }
    signIn.shown = { kind: 'person', person }
  }

  /**
   * Returns the credentials of the sign-in that the request's cookie identifies, or undefined if there is no valid
   * sign-in.
   *
   * @throws HttpError 403 if a request other than GET or HEAD lacks the CSRF token that this gateway's pages send in
   *   `Tranca-Page`
   */
  async of(exchange: Exchange): Promise<Proof | undefined> {
    const signIn = this.#find(exchange)
    if (signIn === undefined) return undefined
    const changes = exchange.method !== 'GET' && exchange.method !== 'HEAD'
    if (changes && !isSame(exchange.header('tranca-page') ?? '', signIn.page)) {
      const detail = { field: 'Tranca-Page', value: 'another', ...expecting(expect('page')) }
      throw new HttpError(403, 'wrongPage', 'the request does not come from the page that signed in', detail)
    }
    signIn.usedMs = performance.now()
    const mayStay = isProvisional(signIn.shown)
      ? this.#confirm(signIn, changes)
      : this.#isStillAllowed(signIn)
    return (await mayStay) ? proofOf(signIn.shown) : undefined
  }

  #check(exchange: Exchange, name: string, password: string): Promise<Person> {
    return this.#checks.run(exchange, name, async (attempt) =>
      this.#people?.check(await this.#admin().catch(passwordsNeedTls), name, password, attempt),
    )
  }

  /**
   * Returns true if the sign-in is still valid. The person's account is checked again periodically, because it can be
   * removed, or get another role or password, during the sign-in.
   */
  async #isStillAllowed(signIn: SignIn): Promise<boolean> {
    const nowMs = performance.now()
    if (signIn.shown.kind === 'person' && nowMs - signIn.checkedMs >= limits.callerAgeMs) {
      signIn.checkedMs = nowMs
      const late = pause(limits.signInCheckWaitMs, undefined, { ref: false })
      const checked = this.#checkAgain(signIn, signIn.shown)
      signIn.checking = isUnconfirmed(signIn) ? checked : Promise.race([checked, late])
    }
    await signIn.checking
    return this.#signIns.has(signIn.id)
  }

  /**
   * Asks the leader to confirm a person who signed in provisionally, while there was no leader. Only a request that
   * changes something waits for the confirmation. Returns false if the sign-in has ended.
   */
  async #confirm(signIn: SignIn, changes: boolean): Promise<boolean> {
    if (signIn.shown.kind === 'person') {
      signIn.confirming ??= this.#checkAgain(signIn, signIn.shown).finally(() => {
        signIn.confirming = undefined
      })
    }
    if (changes) await signIn.confirming
    if (!this.#signIns.has(signIn.id)) return false
    if (changes && isProvisional(signIn.shown))
      throw new HttpError(503, 'noLeader', 'no leader has confirmed this sign-in yet')
    return true
  }

  async #checkAgain(signIn: SignIn, shown: Extract<SignInCredentials, { kind: 'person' }>): Promise<void> {
    try {
      const { directory, who } = shown.person
      const person = await (directory ? directory.find() : this.#people?.find(await this.#admin(), who.name))
      // Discard the result of the account lookup if the person changed the password through this sign-in while the
      // lookup was running.
      if (signIn.shown !== shown) return
      if (person?.mark === shown.person.mark) {
        signIn.shown = { kind: 'person', person }
        signIn.confirmedMs = performance.now()
        return
      }
    } catch {
      // The lookup of the signed-in user's account failed, for example because no node responds. A local user (one who
      // is not in the LDAP directory) stays signed in. Reset the time of the check, so that the user's next request
      // repeats the lookup.
      if (shown.person.directory === undefined) signIn.checkedMs = signIn.confirmedMs
      if (!isUnconfirmed(signIn)) return
    }
    this.#signIns.delete(signIn.id)
  }

  #current(): SignIn[] {
    return [...this.#signIns.values()].filter((signIn) => !isOver(signIn))
  }

  #find(exchange: Exchange): SignIn | undefined {
    const id = this.#idOf(exchange)
    const signIn = this.#signIns.get(id)
    if (signIn === undefined || !isOver(signIn)) return signIn
    this.#signIns.delete(id)
    return undefined
  }

  #dropEnded(): void {
    for (const [id, signIn] of this.#signIns) if (isOver(signIn)) this.#signIns.delete(id)
    const [oldest] = this.#signIns.keys()
    if (this.#signIns.size >= limits.signInsMax && oldest !== undefined) this.#signIns.delete(oldest)
  }

  /**
   * The name of the sign-in cookie. With TLS, the prefix `__Host-` makes browsers accept the cookie only over HTTPS,
   * for this exact host and without a `Domain` attribute.
   */
  get #cookie(): string {
    return this.#isTls ? '__Host-tranca' : 'tranca'
  }

  #idOf(exchange: Exchange): string {
    return exchange.cookie(this.#cookie) ?? ''
  }

  #setCookie({ response }: Exchange, id: string, seconds: number): void {
    const secure = this.#isTls ? '; Secure' : ''
    const value = `${this.#cookie}=${id}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Strict${secure}`
    response.setHeader('set-cookie', value)
  }
}

/**
 * Turns a 401 for the gateway's own connection into an error that says that passwords need TLS. Without TLS the gateway
 * has no certificate. A cluster that requires tokens then lets the gateway neither read a password hash nor act on
 * behalf of a person.
 */
function passwordsNeedTls(error: unknown): never {
  if (!(error instanceof HttpError) || error.status !== 401) throw error
  const expected = 'a token: a cluster with tokens takes passwords only with TLS'
  const detail = { field: 'password', value: 'a password', expected, reason: 'passwordsNeedTls' }
  throw new HttpError(401, 'unauthenticated', `expected ${expected}`, detail)
}

/**
 * Turns the 401 for a wrong current password, in a request to change the password, into a 400. A 401 would be
 * misleading, because the user's sign-in is still valid.
 */
function wrongPresentPassword(error: unknown): never {
  if (!(error instanceof HttpError) || error.status !== 401) throw error
  const detail = { ...error.detail, field: 'password', value: 'another', ...expecting(expect('ownPassword')) }
  throw new HttpError(400, 'invalid', 'the present password is wrong', detail)
}

function methodOf(shown: SignInCredentials): Method {
  return shown.kind === 'token' ? 'token' : shown.person.directory ? 'directory' : 'password'
}

function aboutOf({ page, shown }: SignIn): SignInDetails {
  const passwordHelp = shown.kind === 'person' ? shown.person.directory?.passwordHelp : undefined
  return {
    page,
    method: methodOf(shown),
    ...(passwordHelp && { passwordHelp }),
    ...(isProvisional(shown) && { isProvisional: true }),
  }
}

function isProvisional(shown: SignInCredentials): boolean {
  return shown.kind === 'person' && shown.person.isProvisional === true
}

/**
 * Returns true if the company's directory (LDAP) has not confirmed a signed-in directory user for too long. The cluster
 * keeps working while the directory is down, and a user who was disabled in the directory must not stay signed in for
 * that whole outage.
 */
function isUnconfirmed({ shown, confirmedMs }: SignIn): boolean {
  return methodOf(shown) === 'directory' && performance.now() - confirmedMs > limits.signInUnconfirmedMs
}

/**
 * Converts the credentials of a sign-in into those that the gateway presents to the cluster: the token, or the person's
 * verified identity.
 */
export function proofOf(shown: SignInCredentials): Proof {
  return shown.kind === 'person' ? { kind: 'checked', who: shown.person.who } : shown
}

const personText = `a text of at most ${limits.personTextMax} characters`

const isPersonText = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= limits.personTextMax

function isOver({ endMs, usedMs }: SignIn): boolean {
  const nowMs = performance.now()
  return nowMs > endMs || nowMs - usedMs > limits.signInIdleMs
}

function isSame(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)]
  return left.length === right.length && timingSafeEqual(left, right)
}
