import type { Installation } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Hardlocks } from '../hardlock/hardlocks.ts'
import { DEVELOPMENT_KEY_LEVEL } from '../levels.ts'
import type { Sessions } from '../session/sessions.ts'
import type { Users } from '../user/users.ts'
import type { Waiters } from '../wait/waiters.ts'
import type { Waiter } from '../waiter.ts'
import type { LicenseRequest } from './asked.ts'
import type { Borrow } from './borrowed.ts'
import { Catalog } from './catalog.ts'
import type { CoolDown } from './cool-down.ts'
import { DayLog } from './day-log.ts'
import { Deadline } from './deadline.ts'
import { Delegated } from './delegated.ts'
import { DenialLog } from './denials.ts'
import { GrantTable } from './grant-table.ts'
import { Grants } from './grants.ts'
import { judge } from './judge.ts'
import { Loans } from './loans.ts'
import { ownSeat } from './own-seat.ts'
import type { Pool } from './pool.ts'
import { PoolRules, RuleBook, type Subject } from './rules.ts'
import { Seats } from './seats.ts'
import { Sharers } from './sharers.ts'
import { Sites } from './sites.ts'
import { normalizedSubject, normalizedUser } from './spelling.ts'
import { Tally } from './tally.ts'
import { UsageLog } from './usage.ts'
import { Validity } from './validity.ts'

/**
 * The root object of all license state. `catalog` has the products of the license key. `seats` are the units that
 * consumers use, and `tally` counts them. `grants` are the check-outs that owners hold. The operations are implemented
 * in other files.
 */
export class Licenses {
  readonly core: Core
  readonly waiters: Waiters
  readonly sessions: Sessions
  readonly users: Users
  readonly validity: Validity
  readonly book: RuleBook
  readonly usage: UsageLog
  readonly days: DayLog
  readonly denials: DenialLog
  readonly catalog = new Catalog()
  readonly tally: Tally
  readonly seats: Seats
  readonly loans: Loans
  readonly grants: Grants
  readonly sharers = new Sharers()
  readonly borrows = new Map<string, Borrow>()
  readonly delegated: Delegated
  readonly sites: Sites

  constructor(core: Core, waiters: Waiters, sessions: Sessions, hardlocks: Hardlocks, users: Users) {
    this.core = core
    this.waiters = waiters
    this.sessions = sessions
    this.users = users
    this.book = new RuleBook(core.limits.usageDays)
    this.usage = new UsageLog(core, this.book)
    this.denials = new DenialLog(core, this.book)
    this.validity = new Validity(core, hardlocks, () => this.touchAll())
    this.delegated = new Delegated(
      core,
      () => this.validity.clocksMs(),
      (product, count) => this.#lend(product, count),
    )
    this.sites = new Sites(core, this.borrows)
    const table = new GrantTable()
    this.days = new DayLog(core, this.book, this.validity)
    this.tally = new Tally(core, waiters, sessions, this.usage, table, this.days)
    this.seats = new Seats(core, this.tally)
    this.loans = new Loans(core, waiters, this.seats, this.catalog)
    this.grants = new Grants(core, waiters, {
      table,
      seats: this.seats,
      loans: this.loans,
      tally: this.tally,
      usage: this.usage,
      sharers: this.sharers,
    })
  }

  /**
   * Returns true if a check-out can be granted now. While the required hardlock (USB or TPM key) is missing, only a
   * check-out that shares a unit already in use can be granted.
   */
  canGive(asked: LicenseRequest, self: Waiter | undefined): boolean {
    if (this.validity.refusal() === undefined) return this.decide(asked, self)
    return this.validity.allowsSharing && this.decide(asked, self) && asked.verdict === 'shared'
  }

  /**
   * Returns the installation type (production, homologation or development) of a session in this namespace. The license
   * key can override `said`, the type that the client requested.
   */
  installationOf(namespace: string, said: Installation): Installation {
    if (this.diverts(said)) return 'development'
    return this.catalog.soleInstallation ?? this.catalog.installationOf(namespace, said)
  }

  /** Returns true if a client that requests this installation type gets development, because the key has no other units. */
  diverts(said: Installation): boolean {
    return (
      said === 'production' && this.catalog.isOnlyForDevelopment && this.core.level >= DEVELOPMENT_KEY_LEVEL
    )
  }

  /** The installation type that the cluster exists for: production, unless the key has only units of another type. */
  get mainInstallation(): Installation {
    return this.diverts('production') ? 'development' : (this.catalog.soleInstallation ?? 'production')
  }

  /**
   * Sets the installation type of each open session to the type that the license key assigns. Call it after the key has
   * changed.
   */
  bindSessions(): void {
    for (const session of this.sessions.table.values()) {
      const said = session.isDiverted ? 'production' : session.installation
      const installation = this.installationOf(session.namespace, said)
      if (installation === session.installation && this.diverts(said) === session.isDiverted) continue
      session.installation = installation
      session.isDiverted = this.diverts(said)
      this.core.rows.mark(session)
    }
  }

  /**
   * Returns the normalized form of a user name. `ANA` and `ana` are one user, unless the license key makes names
   * case-sensitive.
   */
  userOf(user: string): string {
    return normalizedUser(user, this.catalog.isCaseSensitive)
  }

  /**
   * Returns the requester's identity (user, group, company, host) with normalized names, as it is used to count
   * licenses.
   */
  subjectOf(subject: Subject): Subject {
    return normalizedSubject(subject, this.catalog.isCaseSensitive)
  }

  /**
   * Chooses the pool for a check-out, stores the choice in `asked`, and returns false if no pool can grant it. A pool
   * in which the consumer already has a unit is preferred. The next choice is the first pool in the request's list that
   * has free units and no waiting request ahead.
   */
  decide(asked: LicenseRequest, self: Waiter | undefined): boolean {
    asked.chosen = undefined
    for (const pool of asked.groupPools) {
      if (!hasSeat(pool, asked) || judge(pool, asked) !== 'shared') continue
      asked.chosen = pool
      asked.verdict = 'shared'
      return true
    }
    for (const pool of asked.pools) {
      if (asked.chosen !== undefined && !hasSeat(pool, asked)) continue
      const verdict = judge(pool, asked)
      if (verdict === 'shared') {
        asked.chosen = pool
        asked.verdict = verdict
        return true
      }
      if (asked.chosen !== undefined || (verdict !== 'free' && verdict !== 'reused')) continue
      if (pool.queue.size > 0 && pool.queue.isBehind(pool, asked.priority, self)) continue
      asked.chosen = pool
      asked.verdict = verdict
    }
    return asked.chosen !== undefined
  }

  /**
   * Normalizes the user, group, company and host names in all grants again. Call it before `refit`, which normalizes
   * these names in the counted units.
   */
  respellGrants(): void {
    this.grants.respell((subject) => this.subjectOf(subject))
  }

  /**
   * Recomputes the limits and rules of a pool, and recounts the units in use against them. A new policy also applies to
   * earlier grants (rule O22 in docs/internals/invariants.md).
   */
  refit(pool: Pool): void {
    const spell = (subject: Subject): Subject => this.subjectOf(subject)
    this.seats.respell(pool, spell)
    this.loans.reindex(pool, this.borrows.values())
    const rules = pool.listed ? this.book.of(pool.product) : []
    // If the license key gives the whole cluster one installation type, such as homologation (test), the pools of the
    // other types get no units from the key. So a test cluster has no production units to use or to lend.
    if ((this.catalog.soleInstallation ?? pool.installation) !== pool.installation) {
      pool.total = pool.delegated
      pool.distributed = pool.delegated > 0
    }
    // Allow the overdraft (extra units beyond the contract) only if the pool has units from its own license key. Units
    // leased from the central cluster give no right to an overdraft.
    let overdraft = pool.total > pool.delegated ? pool.spec.overdraft : 0
    for (const rule of rules) if (rule.kind === 'overdraft') overdraft = Math.min(overdraft, rule.amount!)
    pool.overdraft = overdraft
    const counted = pool.listed ? pool.total + overdraft : 0
    pool.inForce = pool.isCounted ? counted : Number.POSITIVE_INFINITY
    pool.metricMax = pool.total + overdraft
    pool.rules = rules.length === 0 ? undefined : new PoolRules(rules, spell)
    this.tally.countAgain(pool)
    this.seats.makeRoom(pool, 0)
    pool.ceiling = Math.max(pool.inForce, pool.used)
    this.waiters.touchLine(pool)
  }

  /**
   * Sets the number of units of a product that the central cluster has lent to this cluster. They are added to the
   * production units of the license key.
   */
  #lend(product: number, count: number): void {
    const pool = this.catalog.pool(product, 'production')
    if (pool === undefined || pool.delegated === count || !pool.isCounted) return
    pool.delegated = count
    pool.setSpec(pool.spec)
    this.refit(pool)
  }

  touchAll(): void {
    for (const pool of this.catalog.poolList) this.waiters.touchLine(pool)
  }

  /**
   * Writes the time for which each unit has been in use so far to the usage log. Call it before the rules change, so
   * that past use is recorded under the old settings.
   */
  settleUsage(): void {
    for (const pool of this.catalog.poolList) {
      for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
        if (seat.state !== 'resting') this.tally.accrue(seat)
      }
    }
  }

  /** Deletes the usage records and refused check-outs that are older than the retention time. */
  forgetOld(): void {
    this.usage.forgetOld()
    this.denials.forgetOld()
    this.days.forgetUnwanted()
  }

  armCoolDown(coolDown: CoolDown): void {
    const { pool, key } = coolDown
    pool.coolDowns.set(key, coolDown)
    coolDown.deadline = new Deadline(coolDown.deadlineMs, coolDown.order, () => {
      pool.coolDowns.delete(key)
      this.core.rows.remove(coolDown)
      this.waiters.touchLine(pool)
    })
    this.core.timers.set(coolDown.deadline)
  }
}

function hasSeat(pool: Pool, asked: LicenseRequest): boolean {
  return ownSeat(pool, asked) !== undefined
}
