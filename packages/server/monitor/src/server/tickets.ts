import { type Admin, TrancaError } from '@tranca/client'
import type { Caller } from '@tranca/gateway'
import { AttemptCounters } from '@tranca/http'
import { isOverLimit } from '@tranca/license-key/internal'
import { type Explained, explainAgain, requestOf } from './explain-again.ts'
import type { Denial, Readings } from './readings.ts'
import { naturesOf, supplyOf, wantedName, whoOf } from './supply.ts'

/** What somebody who was refused may see, without signing in. */
export interface Ticket {
  readonly ticket: string
  readonly atMs: number
  /** Until when the ticket can be opened. */
  readonly endMs: number
  /** The time of the server. */
  readonly nowMs: number
  /** The cause for which the request would be refused now. If it would be granted, the cause of the original refusal. */
  readonly cause: string
  /** What was asked for, as people call it. */
  readonly what: string
  /** The requested product, or 0 if the request named a module or a feature. */
  readonly product: number
  /** True if the same request would be granted now. */
  readonly isFree: boolean
  /** The units in use, summed over all products that can serve the request. */
  readonly used: number
  readonly total: number
  /** The count of requests that would be ahead in the queue, or undefined if this request cannot wait. */
  readonly ahead: number | undefined
  readonly holders: readonly { readonly name: string; readonly sinceMs: number }[]
  /** True if a holder can be asked whether they still need the license. */
  readonly mayAsk: boolean
  /** The count of further holders, which the ticket does not name. */
  readonly more: number
  readonly helpDesk: string
  readonly telephone: string
}

const lifeMs = 24 * 3_600_000
const holdersShown = 3
const wrongMax = 30
const wrongWindowMs = 60_000
/** The minimum time between two questions from one ticket, and between two questions to one holder. */
const askEveryMs = 5 * 60_000
const askedMax = 10_000

/** Opens the tickets of refusals. There are 2^40 codes, and a caller who guesses wrong ones must wait. */
export class Tickets {
  readonly #readings: Readings
  readonly #wrong = new AttemptCounters(wrongWindowMs)
  /** The time of the last question, for each ticket that asked and for each grant that was asked. */
  readonly #asked = new Map<string | number, number>()

  constructor(readings: Readings) {
    this.#readings = readings
  }

  /**
   * Returns what the holder of a ticket may see.
   *
   * @param from the caller's address
   * @throws TrancaError `unknownTicket`, `tooManyAttempts`
   */
  async open(admin: Admin, ticket: string, from: string): Promise<Ticket> {
    const readings = this.#readings
    const denial = await this.#find(admin, ticket, from)
    const [now, policy, key, licenses, sessions, namespace] = await Promise.all([
      answerNow(admin, denial),
      readings.policy.get(admin),
      readings.key.get(admin),
      readings.licenses.get(admin),
      readings.sessions.get(admin),
      this.#namespaceOf(admin, denial),
    ])
    const { used, total } = supplyOf(now, naturesOf(licenses.value.products))
    const shown = policy.value.holders
    const near = new Set(sessions.value.flatMap((one) => (one.namespace === namespace ? one.session : [])))
    const ofSeats = new Set(sessions.value.flatMap((one) => (one.holdsSeats ? one.session : [])))
    const holders = now.holders
      .filter(({ session }) => near.has(session))
      .toSorted((a, b) => a.sinceMs - b.sinceMs)
    const named = shown === 'names' ? holders.slice(0, holdersShown) : []
    return {
      ticket: denial.ticket!,
      atMs: denial.atMs,
      endMs: denial.atMs + lifeMs,
      nowMs: Date.now(),
      cause: now.cause || denial.cause,
      what: wantedName(denial, key.value) || now.tried[0]?.name || String(denial.product),
      product: denial.feature === '' ? denial.product : 0,
      isFree: now.would === 'grant',
      used,
      total,
      ahead: now.place === undefined ? undefined : now.place - 1,
      holders: named.map(({ user, owner, sinceMs }) => ({ name: firstName(user || owner), sinceMs })),
      mayAsk:
        now.would !== 'grant' &&
        holders.some(
          ({ session, product }) => !ofSeats.has(session) && productsToFree(now.tried).has(product),
        ) &&
        !this.#wasAsked(denial.ticket!),
      more: shown === 'nothing' ? 0 : Math.max(0, used - named.length),
      helpDesk: policy.value.helpDesk,
      telephone: policy.value.telephone,
    }
  }

  /**
   * Asks somebody who has the license whether they still need it: whoever has had it for the longest time, and was not asked
   * a moment ago. Their application shows the question.
   *
   * @param text in the language of who asks
   * @returns whether somebody was asked
   */
  async ask(
    caller: Caller,
    { ticket, text, from }: { ticket: string; text: string; from: string },
  ): Promise<boolean> {
    const denial = await this.#find(caller.admin, ticket, from)
    if (this.#wasAsked(denial.ticket!)) return false
    const { tried } = await answerNow(caller.admin, denial)
    const products = productsToFree(tried)
    const { value } = await this.#readings.grants.get(caller.admin)
    const namespace = await this.#namespaceOf(caller.admin, denial)
    const [holder] = value
      .filter(
        (one) =>
          one.namespace === namespace &&
          products.has(one.product) &&
          one.installation === denial.installation &&
          // Only holders of a unit are asked, because the other grants would free nothing.
          one.status === 'inUse' &&
          // A seat (a license held by a user's name) has no connection through which its holder could be asked to give
          // it back.
          !one.isSeat &&
          whoOf(one) !== whoOf(denial) &&
          !this.#wasAsked(one.grant),
      )
      .toSorted((a, b) => a.sinceMs - b.sinceMs)
    if (holder === undefined) return false
    if (this.#asked.size >= askedMax) this.#asked.clear()
    const keys = [denial.ticket!, holder.grant]
    for (const key of keys) this.#asked.set(key, performance.now())
    const request = { op: 'license.message', grant: holder.grant, kind: 'asked', text } as const
    try {
      await caller.withSession((session) => session.request(request))
    } catch (error) {
      // The question was not delivered, so the next attempt need not wait.
      for (const key of keys) this.#asked.delete(key)
      throw error
    }
    return true
  }

  /**
   * Returns the namespace of a refusal, whose holders alone the ticket may name. If the stored refusal lacks it, only a
   * live session knows it.
   */
  async #namespaceOf(admin: Admin, { namespace, session }: Denial): Promise<string | undefined> {
    return (
      namespace ??
      (await this.#readings.sessions.get(admin)).value.find((one) => one.session === session)?.namespace
    )
  }

  #wasAsked(key: string | number): boolean {
    const atMs = this.#asked.get(key)
    return atMs !== undefined && performance.now() - atMs < askEveryMs
  }

  /** @throws TrancaError `unknownTicket`, `tooManyAttempts` */
  async #find(admin: Admin, ticket: string, from: string): Promise<Denial> {
    this.#wrong.check(from, wrongMax)
    const wanted = ticket
      .toUpperCase()
      .replaceAll('O', '0')
      .replaceAll(/[IL]/g, '1')
      .replaceAll(/[^0-9A-Z]/g, '')
    const { value } = await this.#readings.denials.get(admin)
    const denial = value.find((one) => one.ticket?.replace('-', '') === wanted)
    if (denial === undefined || denial.atMs + lifeMs < Date.now()) {
      this.#wrong.add(from, wrongMax)
      throw new TrancaError('unknownTicket', 'there is no such ticket, or it is older than a day')
    }
    return denial
  }
}

/** Returns the products in which one holder who leaves can make room. That is not so above a product's limit. */
function productsToFree(tried: Explained['tried']): ReadonlySet<number> {
  const open = tried.filter((one) => one.outcome !== 'notInContract' && !isOverLimit(one))
  return new Set(open.map(({ product }) => product))
}

function answerNow(admin: Admin, denial: Denial): Promise<Explained> {
  return explainAgain((request) => admin.request({ op: 'license.explain', ...request }), requestOf(denial))
}

/** Returns a holder's first name. It tells a colleague whom to ask, without revealing the whole login. */
function firstName(user: string): string {
  // Windows puts the domain before the login, as in EMPRESA\maria.luz.
  const login = user.replace(/^[^\\]*\\(?=.)/, '')
  const [first = ''] = login.split(/[\s._@\\/-]+/).filter((part) => part !== '')
  return first.charAt(0).toUpperCase() + first.slice(1)
}
