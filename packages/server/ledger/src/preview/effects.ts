import type { LicenseRule, LicenseTried } from '../contract.ts'
import type { Refusal } from '../result.ts'
import type { UnitHolder } from './holders.ts'
import type { Effect, Steps } from './types.ts'

/** The outcomes that a license change can have for a holder, the worst first. */
export const OUTCOMES = ['loses', 'refused', 'idle', 'reduced', 'notLentAgain', 'waits'] as const
type Outcome = (typeof OUTCOMES)[number]
export type Reason = Pick<Effect, 'cause' | 'product' | 'name' | 'rule'>

/** A group of license holders for whom a previewed change has the same outcome for the same reason. */
export class Affected {
  readonly #what: Reason & Pick<Effect, 'outcome' | 'installation'>
  readonly #namesMax: number
  readonly #ids = new Set<UnitHolder['id']>()
  readonly #names = new Map<string, Effect['holders'][number]>()
  #origins = new Map<string, { readonly reason: Reason; readonly count: number }>()
  #count = 0
  #units = 0
  /** What happens to the timed grants of these holders, which are renewed without a new sign-in. */
  seats: 'end' | 'stay' | undefined

  constructor(what: Reason & Pick<Effect, 'outcome' | 'installation'>, namesMax: number) {
    this.#what = what
    this.#namesMax = namesMax
  }

  hit(holder: UnitHolder, units: number): void {
    if (!this.#ids.has(holder.id)) {
      this.#count += 1
      this.#units += units
    }
    this.mayHit(holder)
  }

  /**
   * Lists a license holder as possibly affected by the previewed change, without counting it as certainly affected. Use
   * it for a holder whose outcome depends on the order of sign-ins, and only after all calls of {@link hit}.
   */
  mayHit({ id, kind, subject: { user, host }, session: { client } }: UnitHolder): void {
    this.#ids.add(id)
    if (this.#names.size < this.#namesMax) this.#names.set(`${id}\0${user}`, { kind, user, host, client })
  }

  /**
   * Records the root cause (a product or a rule) of one holder's shortage of license units. The preview reports the
   * most frequent root cause for this group of holders.
   */
  addOrigin(reason: Reason): void {
    const key = reasonKey(reason)
    this.#origins.set(key, { reason, count: 1 + (this.#origins.get(key)?.count ?? 0) })
  }

  has({ id }: UnitHolder): boolean {
    return this.#ids.has(id)
  }

  get units(): number {
    return this.#units
  }

  /**
   * Merges in the affected holders that a simulation with another order of sign-ins has found. The larger of the two
   * counts is kept.
   */
  *merge(other: Affected): Steps {
    this.#count = Math.max(this.#count, other.#count)
    this.#units = Math.max(this.#units, other.#units)
    this.seats ??= other.seats
    if (other.#origins.size > 0) this.#origins = other.#origins
    for (const [key, name] of other.#names) if (this.#names.size < this.#namesMax) this.#names.set(key, name)
    for (const id of other.#ids) {
      this.#ids.add(id)
      yield
    }
  }

  effect(): Effect {
    const counts = { count: this.#count, among: this.#ids.size, units: this.#units }
    const { outcome, installation, ...refusal } = this.#what
    const reason = [...this.#origins.values()].sort((a, b) => b.count - a.count)[0]?.reason ?? refusal
    const holders = [...this.#names.values()]
    return {
      outcome,
      installation,
      ...reason,
      ...counts,
      holders,
      already: false,
      ...(this.seats && { seats: this.seats }),
    }
  }
}

/** The effects of a previewed license change on the holders at one point in time, grouped by outcome and reason. */
export class Effects {
  readonly groups = new Map<string, Affected>()
  /** The ids of the license grants that the change would end immediately. */
  readonly ended: number[] = []
  readonly #namesMax: number

  constructor(namesMax: number) {
    this.#namesMax = namesMax
  }

  add(outcome: Outcome, reason: Reason, holder: UnitHolder, units: number): Affected {
    const { installation } = holder.session
    const key = groupKey(outcome, reason, holder)
    const group = this.groups.getOrInsertComputed(
      key,
      () => new Affected({ outcome, installation, ...reason }, this.#namesMax),
    )
    group.hit(holder, units)
    return group
  }

  /** Returns true if some order of sign-ins is already known to refuse this license holder. */
  mayRefuse(holder: UnitHolder): boolean {
    for (const [key, group] of this.groups) if (key.startsWith('refused ') && group.has(holder)) return true
    return false
  }

  /**
   * Records a license holder that would be refused if it were the first to sign out and in again. Its refusal would
   * leave a unit free for the next holder. So of all holders with the same reason, only one counts as certainly
   * refused, and the others as possibly refused.
   */
  addIfFirst(reason: Reason, holder: UnitHolder, units: number): Affected {
    const group = this.groups.get(groupKey('refused', reason, holder))
    group?.mayHit(holder)
    return group ?? this.add('refused', reason, holder, units)
  }

  *merge(other: Effects): Steps {
    for (const [key, group] of other.groups) {
      const own = this.groups.get(key)
      if (own === undefined) this.groups.set(key, group)
      else yield* own.merge(group)
    }
  }
}

function groupKey(outcome: Outcome, reason: Reason, { session }: UnitHolder): string {
  return `${outcome} ${session.installation} ${reasonKey(reason)}`
}

function reasonKey({ cause, product, name, rule }: Reason): string {
  return `${cause} ${product || name} ${ruleKey(rule)}`
}

function ruleKey(rule: LicenseRule | undefined): string {
  return rule ? `${rule.kind} ${rule.amount ?? rule.ms} ${rule.subject.type} ${rule.subject.value}` : ''
}

interface RefusalDetail {
  readonly tried?: readonly LicenseTried[]
  readonly rule?: LicenseRule
  readonly feature?: string
  readonly product?: number
}

export function triedBy({ detail }: Refusal): readonly LicenseTried[] {
  return (detail as RefusalDetail).tried ?? []
}

export function reasonOf(refusal: Refusal): Reason {
  const { cause } = refusal
  const { rule, feature = '', product = 0 } = refusal.detail as RefusalDetail
  const decider = triedBy(refusal).find(({ outcome }) => outcome === cause)
  const name = decider?.name ?? (cause === 'unknownFeature' ? feature : '')
  return { cause, product: decider?.product ?? product, name, ...(rule && { rule }) }
}
