import { Session } from '../graph.ts'
import { licenseCheckout } from '../license/checkout.ts'
import { askedBy } from '../license/consumer.ts'
import { isWaitable } from '../license/explain.ts'
import { judge, roomFor } from '../license/judge.ts'
import { licenseLease } from '../license/lease.ts'
import type { Asked, Grant, Pool } from '../license/pool.ts'
import { overMax } from '../license/rules.ts'
import type { Refusal } from '../result.ts'
import type { State } from '../state.ts'
import { type Effects, reasonOf, triedBy } from './effects.ts'
import { type Holders, type SignIn, signInOfGrant, signInOfNamed, signInOfWaiter } from './holders.ts'
import { Origins } from './origins.ts'
import { Reserves } from './reserves.ts'
import { Rivals } from './rivals.ts'
import type { Steps } from './types.ts'

/** Signs everybody in at a scratch ledger with the real commands, and records who is refused. */
export class SignIns {
  /** Holders over a `max` of the product that they hold. They keep their units until they sign out. */
  readonly overMax = new Set<Grant>()
  readonly #state: State
  readonly #effects: Effects
  readonly #sessions = new Map<number | string, Session>()
  readonly #reserves = new Reserves()
  readonly #rivals = new Rivals(this.#reserves)
  readonly #origins: Origins

  constructor(state: State, effects: Effects) {
    this.#state = state
    this.#effects = effects
    this.#origins = new Origins(state.licenses.catalog)
  }

  /**
   * @param staysPut holders keep the product that they have today, if it admits them
   * @returns whether a holder got another product than today
   */
  *run({ grants, named, waiters }: Holders, staysPut: boolean): Steps<boolean> {
    const keptOrder = this.#state.core.order
    for (const seat of named) {
      this.#signIn(signInOfNamed(seat))
      yield
    }
    let hasMoved = false
    for (const batch of yield* this.#inWorstOrder(grants)) {
      for (const real of batch) {
        const grant = this.#signIn(signInOfGrant(real), staysPut ? real.pool : undefined)
        if (grant?.pool.id !== real.pool.id && this.#isOverMax(real)) this.overMax.add(real)
        hasMoved ||= grant !== undefined && grant.pool.id !== real.pool.id
        // Nobody competes for the unit of a named user.
        if (grant?.seat && !(grant.seat.assigned && grant.seat.id <= keptOrder))
          this.#rivals.served(real, grant)
        yield
      }
    }
    for (const waiter of waiters.toSorted((a, b) => b.priority - a.priority)) {
      this.#signIn(signInOfWaiter(waiter))
      yield
    }
    yield* this.#rivals.name(this.#state.licenses.catalog)
    return hasMoved
  }

  /**
   * Those with a choice of products come first, because they may take the only product of another. Queries take nothing
   * and come before them. Leases take what is left.
   */
  *#inWorstOrder(grants: readonly Grant[]): Steps<Grant[][]> {
    const { catalog } = this.#state.licenses
    const batches = new Map<number, Grant[]>()
    for (const grant of grants) {
      const { seat, feature, pool } = grant
      const pools = catalog.poolsOf(pool.installation, feature, 0)
      const choices = pools?.filter((each) => admits(each, grant)).length ?? 1
      const rank = seat === undefined ? Number.MAX_SAFE_INTEGER : seat.isLease ? -1 : choices
      if (!batches.has(rank)) batches.set(rank, [])
      batches.get(rank)!.push(grant)
      yield
    }
    return [...batches].sort(([a], [b]) => b - a).map(([, batch]) => batch)
  }

  #signIn(holder: SignIn, preferred?: Pool): Grant | undefined {
    const state = this.#state
    const { table } = state.licenses.grants
    const session = this.#sessionOf(holder)
    const { request } = holder
    if (request.op === 'license.checkout') {
      const found = licenseCheckout.look(state, session, request)
      if (found.ok && preferred !== undefined) prefer(found, preferred)
      if (found.ok) this.#noteChoice(holder, found)
      const answer = found.ok ? licenseCheckout.take(state, session, request, found, 0)! : found
      if (answer.ok) return table.get(answer.value.grant)
      this.#refused('refused', holder, answer, request.units)
      return undefined
    }
    const found = licenseLease.look(state, session, request)
    const answer = found.ok ? licenseLease.take(state, session, request, found, 0) : found
    if (!answer.ok) {
      this.#refused('refused', holder, answer, request.max)
      return undefined
    }
    // A lease that is too small is not refused. A request for the rest gets the cause.
    const missing = request.max - answer.value.units
    const rest = missing > 0 ? licenseLease.look(state, session, request) : undefined
    if (rest?.ok === false) this.#refused('reduced', holder, rest, missing)
    return table.get(answer.value.grant)
  }

  #isOverMax(real: Grant): boolean {
    const pool = this.#state.licenses.catalog.pools.get(real.pool.id)
    const asked = real.seat && this.#askedBy(signInOfGrant(real))
    return pool !== undefined && asked !== undefined && judge(pool, asked) === 'overMax'
  }

  #noteChoice({ held }: SignIn, asked: Asked): void {
    const { chosen, pools, subject } = asked
    for (const pool of pools)
      if (pool !== chosen || pool.id !== held?.id) this.#reserves.contest(pool, subject)
    if (held && chosen && chosen.id !== held.id) this.#origins.moved(asked, held, chosen)
  }

  #refused(outcome: 'refused' | 'reduced', holder: SignIn, refusal: Refusal, units: number): void {
    const isShort = isWaitable(refusal.cause)
    const waits = isShort && holder.kind === 'waiter'
    const group = this.#effects.add(waits ? 'waits' : outcome, reasonOf(refusal), holder, units)
    if (!isShort) return
    const asked = this.#askedBy(holder)
    // The new key may put a holder into another group.
    const { subject } = asked ?? holder
    const origin = asked && holder.held && this.#origins.take(asked, holder.held)
    group.addOrigin(origin ?? reasonOf(refusal))
    const { installation } = this.#sessionOf(holder)
    for (const tried of triedBy(refusal)) {
      if (!isWaitable(tried.outcome as Refusal['cause'])) continue
      const pool = this.#state.licenses.catalog.pool(tried.product, installation)!
      this.#reserves.contest(pool, subject)
      if (waits) continue
      const limit =
        tried.outcome === 'overMax'
          ? (overMax(pool.rules?.match(subject) ?? [], units) ?? subject.host)
          : pool
      this.#rivals.refusedAt(pool, limit, group)
    }
  }

  #askedBy(holder: SignIn): Asked | undefined {
    if (holder.request.op === 'license.lease') return undefined
    const asked = askedBy(this.#state.licenses, this.#sessionOf(holder), holder.request)
    return asked.ok ? asked : undefined
  }

  #sessionOf({ session: real }: SignIn): Session {
    const key = real.id || real.installation
    let session = this.#sessions.get(key)
    if (session === undefined) {
      session = new Session(real)
      if (real.id !== 0)
        session.installation = this.#state.licenses.installationOf(real.namespace, real.installation)
      this.#sessions.set(key, session)
    }
    return session
  }
}

/** A product that the rules close to a holder is no choice for it. */
function admits(pool: Pool, grant: Grant): boolean {
  const { rules } = pool
  return rules?.exclusion(rules.match(grant.subject)) === undefined && roomFor(pool, grant) > 0
}

function prefer(asked: Asked, { id }: Pool): void {
  const pool = asked.pools.find((each) => each.id === id)
  if (asked.verdict === 'free' && pool !== undefined && judge(pool, asked) === 'free') asked.chosen = pool
}
