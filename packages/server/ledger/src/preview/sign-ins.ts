import type { LicenseRule } from '../contract.ts'
import { Session } from '../graph.ts'
import type { LicenseRequest } from '../license/asked.ts'
import { licenseCheckout } from '../license/checkout.ts'
import { resolveRequest } from '../license/consumer.ts'
import { isWaitable } from '../license/explain.ts'
import type { Grant } from '../license/grant.ts'
import { judge, roomFor } from '../license/judge.ts'
import { wouldLapse } from '../license/lapses.ts'
import { licenseLease } from '../license/lease.ts'
import type { Pool } from '../license/pool.ts'
import { overMax } from '../license/rules.ts'
import type { Refusal } from '../result.ts'
import type { State } from '../state.ts'
import { type Affected, type Effects, reasonOf, triedBy } from './effects.ts'
import { type Holders, type SignIn, signInOfGrant, signInOfNamed, signInOfWaiter } from './holders.ts'
import { Origins } from './origins.ts'
import { Reserves } from './reserves.ts'
import { Rivals } from './rivals.ts'
import type { Steps } from './types.ts'

/**
 * The weight of one matching license rule in the sort key that orders the simulated sign-ins. The key's other part is
 * the number of products that a holder can choose from; this weight is large so that rules always take precedence.
 */
const RULE_WEIGHT = 100_000

/** The options for one simulated order in which the current license holders sign in again. */
export interface SignInOrder {
  /** If true, each holder keeps its current product, provided that the product has a free unit for it. */
  readonly staysPut?: boolean
  /**
   * The position, first or last, of the holders that a `reserve` or `max` rule matches, in the simulated order of
   * sign-ins. If absent, the rules do not affect the order.
   */
  readonly ruled?: 'first' | 'last'
  /**
   * If true, each holder keeps its unit until its own turn to sign in again, even a holder that the change would
   * refuse.
   */
  readonly isOneByOne?: boolean
}

/**
 * Repeats the check-outs of all license holders in the preview's temporary ledger, with the real commands, and records
 * which ones are refused.
 */
export class SignIns {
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
   * Simulates that all license holders and waiting requests sign in again, in one order.
   *
   * @param occupy gives the holders their current units. It returns a callback that signs one holder out, and that is
   *   called before each holder's turn.
   * @returns true if some holder got another product than it has now
   */
  *run(
    { grants, named, waiters }: Holders,
    { staysPut, ruled }: SignInOrder,
    occupy: () => Steps<(grant: Grant) => void>,
  ): Steps<boolean> {
    const keptOrder = this.#state.core.order
    for (const seat of named) {
      this.#signIn(signInOfNamed(seat))
      yield
    }
    let hasMoved = false
    // Sort the simulated sign-ins before the holders' current units are marked as used. The sort depends on how many
    // products have a free unit for each holder, and full pools would hide these choices.
    const batches = yield* this.#inWorstOrder(grants, ruled)
    const signOut = yield* occupy()
    for (const batch of batches) {
      for (const real of batch) {
        signOut(real)
        const grant = this.#signIn(signInOfGrant(real), staysPut ? real.pool : undefined)
        hasMoved ||= grant !== undefined && grant.pool.id !== real.pool.id
        // Record that this holder got a unit, so that it can be listed later if another order of sign-ins would refuse
        // it. Skip a named user whose unit was assigned before the simulation, because no other user competes for that
        // unit.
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

  /** Records the refusal that this holder's check-out would get now, if any. No license unit is taken. */
  tryFirst(holder: SignIn): void {
    const { request } = holder
    if (request.op !== 'license.checkout') return
    const found = licenseCheckout.look(this.#state, this.#sessionOf(holder), request)
    if (!found.ok) this.#noteSeat(this.#effects.addIfFirst(reasonOf(found), holder, request.units), holder)
  }

  #noteSeat(group: Affected, { timed }: SignIn): void {
    if (timed && group.seats !== 'end') group.seats = wouldLapse(this.#state.licenses, timed) ? 'end' : 'stay'
  }

  /**
   * Sorts the license grants into an order of sign-ins that is likely to cause the most refusals. Queries come first,
   * because they take no unit. Holders with more products to choose from come earlier, because they may take the only
   * product of another holder. Leases come last, and take the remaining units.
   */
  *#inWorstOrder(grants: readonly Grant[], ruled: SignInOrder['ruled']): Steps<Grant[][]> {
    const { catalog } = this.#state.licenses
    const batches = new Map<number, Grant[]>()
    for (const grant of grants) {
      const { seat, feature, pool } = grant
      const pools = catalog.poolsOf(pool.installation, feature, 0)
      const choices = pools?.filter((each) => admits(each, grant)).length ?? 1
      const limits = ruled === undefined ? 0 : limitsOn(pools ?? [catalog.pools.get(pool.id)], grant)
      const place = (ruled === 'first' ? limits : -limits) * RULE_WEIGHT + choices
      const rank =
        seat === undefined ? Number.MAX_SAFE_INTEGER : seat.isLease ? Number.MIN_SAFE_INTEGER : place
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
    // A lease request that gets fewer units than it asked for still succeeds, so its response has no reason for the
    // shortage. If units are missing, evaluate the request again, and take the reason from its refusal.
    const missing = request.max - answer.value.units
    const rest = missing > 0 ? licenseLease.look(state, session, request) : undefined
    if (rest?.ok === false) this.#refused('reduced', holder, rest, missing)
    return table.get(answer.value.grant)
  }

  #noteChoice({ held }: SignIn, asked: LicenseRequest): void {
    const { chosen, pools, subject } = asked
    for (const pool of pools)
      if (pool !== chosen || pool.id !== held?.id) this.#reserves.contest(pool, subject)
    if (held && chosen && chosen.id !== held.id) this.#origins.moved(asked, held, chosen)
  }

  #refused(outcome: 'refused' | 'reduced', holder: SignIn, refusal: Refusal, units: number): void {
    const isShort = isWaitable(refusal.cause)
    const waits = isShort && holder.kind === 'waiter'
    const group = this.#effects.add(waits ? 'waits' : outcome, reasonOf(refusal), holder, units)
    this.#noteSeat(group, holder)
    if (!isShort) return
    const asked = this.#askedBy(holder)
    // Use the user and group as the temporary ledger resolves them, because a new license key may put the holder into
    // another group.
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

  #askedBy(holder: SignIn): LicenseRequest | undefined {
    if (holder.request.op === 'license.lease') return undefined
    const asked = resolveRequest(this.#state.licenses, this.#sessionOf(holder), holder.request)
    return asked.ok ? asked : undefined
  }

  #sessionOf({ session: real }: SignIn): Session {
    const key = real.id || real.installation
    let session = this.#sessions.get(key)
    if (session === undefined) {
      session = new Session(real)
      const said = real.isDiverted ? 'production' : real.installation
      if (real.id !== 0) session.installation = this.#state.licenses.installationOf(real.namespace, said)
      this.#sessions.set(key, session)
    }
    return session
  }
}

/**
 * Returns true if the holder of a grant could choose this pool: no rule excludes the holder, and the pool has a unit
 * for it.
 */
function admits(pool: Pool, grant: Grant): boolean {
  const { rules } = pool
  return rules?.exclusion(rules.match(grant.subject)) === undefined && roomFor(pool, grant) > 0
}

/** Returns the number of `reserve` and `max` rules in these pools that match the holder of the grant. */
function limitsOn(pools: readonly (Pool | undefined)[], { subject }: Grant): number {
  let count = 0
  for (const pool of pools)
    count += pool?.rules?.match(subject).filter(({ rule }) => isLimit(rule)).length ?? 0
  return count
}

export function isLimit({ kind }: LicenseRule): boolean {
  return kind === 'reserve' || kind === 'max'
}

function prefer(asked: LicenseRequest, { id }: Pool): void {
  const pool = asked.pools.find((each) => each.id === id)
  if (asked.verdict === 'free' && pool !== undefined && judge(pool, asked) === 'free') asked.chosen = pool
}
