import { codeAt, stepAt } from '@tranca/portal'
import type { Actions, Question, Reads, RouteAnswer } from '@tranca/portal/api'

export const password = 'demonstracao-123'

/** Somebody at a browser: what the pages of the portal do, one request at a time. */
export class Visitor {
  readonly email: string
  readonly #url: string
  #secret = ''
  #cookie = ''
  #page = ''

  constructor(url: string, email: string) {
    this.#url = url
    this.email = email
  }

  /** What the authenticator program of this person shows now; each code works once. */
  get code(): string {
    return this.#secret === '' ? '' : codeAt(this.#secret, stepAt(Date.now()))
  }

  /** Follows the link of a letter: password, and second factor. */
  async enter(link: string): Promise<void> {
    const token = new URL(link).searchParams.get('token') ?? ''
    await this.do('setPassword', { token, password })
    await this.do('signIn', { email: this.email, password })
    const { secret } = await this.do('beginSecondFactor', {})
    this.#secret = secret
    await this.do('confirmSecondFactor', { code: this.code })
  }

  async ask<Name extends keyof Reads>(name: Name, question: Question<Name>): Promise<RouteAnswer<Name>> {
    const query = new URLSearchParams(question as Record<string, string>)
    return (await this.#fetch(`${name}?${query}`)) as RouteAnswer<Name>
  }

  async do<Name extends keyof Actions>(name: Name, question: Question<Name>): Promise<RouteAnswer<Name>> {
    const answer = await this.#fetch(name, { method: 'POST', body: JSON.stringify(question) })
    if (typeof answer === 'object' && answer !== null && 'page' in answer) this.#page = String(answer.page)
    return answer as RouteAnswer<Name>
  }

  async #fetch(path: string, init: RequestInit = {}): Promise<unknown> {
    const headers = { 'content-type': 'application/json', 'tranca-page': this.#page, cookie: this.#cookie }
    const response = await fetch(`${this.#url}/v1/portal/${path}`, { ...init, headers })
    this.#cookie = response.headers.get('set-cookie')?.split(';')[0] ?? this.#cookie
    const answer: unknown = await response.json()
    if (!response.ok) throw new Error(`${this.email}: ${path}: ${JSON.stringify(answer)}`)
    return answer
  }
}
