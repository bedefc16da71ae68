import { expect } from '@tranca/messages'
import type { LicenseRule } from '../contract.ts'
import { BORROW_DAYS_MAX, BORROWS_PER_SEAT_MAX } from '../limits.ts'
import { isName, isOwner, NAME_EXPECTED, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { LicenseRequest, type LicenseRequestFields } from './asked.ts'
import { Borrow } from './borrowed.ts'
import { isText } from './checkout.ts'
import { defaultGroupOf, groupsOf } from './consumer.ts'
import { deny } from './explain.ts'
import { lend } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { isLostToCenter, leasedLoanEndMs, loanEndMs } from './loan-end.ts'
import { natures } from './natures.ts'
import type { Pool } from './pool.ts'
import { subjectOf } from './rules.ts'
import type { Seat } from './seat.ts'
import { noteServed } from './unmet-demand.ts'

// `license.borrow` lends a license unit to a user for offline use. The unit counts as used until it is returned or the
// loan ends, even if the session ends. The loan's end is measured by the ledger's calendar, and is never after the end
// of the license.
// If this cluster has leased the unit from a central cluster, the loan is shortened to end with that lease, because the
// central cluster may then give the unit to others.

export const licenseBorrow: SessionCommand<'license.borrow', LicenseRequest> = {
  look({ licenses }, session, { owner, product, user: given, untilWallMs, group }) {
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    const user = licenses.userOf(given)
    if (!isName(user) || !isText(user)) return invalid('user', user, NAME_EXPECTED)
    const pool = licenses.catalog.pool(product, session.installation)
    const bad =
      checkEnd(licenses, untilWallMs, loanEndMs(licenses, pool, user)) ?? checkGroup(licenses, product, group)
    if (bad !== undefined) return bad
    const share = licenses.sites.share(user, product)
    if (share?.max === 0) {
      const { site } = share
      if (site === undefined) return refuse('unknownSite', { site: user })
      return refuse('notDelegated', { site: site.name, product, max: site.shares.get(product)?.max ?? 0 })
    }
    const borrower = borrowerOf(licenses, pool, user, share === undefined ? group : '')
    const fields = { ...borrower, units: 1, priority: 0, feature: '', isBorrow: true }
    const asked = new LicenseRequest(session, owner, pool === undefined ? [] : [pool], fields)
    if (pool === undefined || licenses.validity.refusal() !== undefined)
      return deny(licenses, asked, [product])
    if (!pool.isCounted) {
      return refuse('wrongNature', { product, nature: pool.spec.nature, expected: natures.withUnits })
    }
    const own = asked.seat ?? pool.seats.get(asked.keyIn(pool) ?? '')
    if (own !== undefined && own.borrows >= BORROWS_PER_SEAT_MAX) {
      return refuse('borrowExceeded', { product, borrowed: own.borrows, max: BORROWS_PER_SEAT_MAX })
    }
    const rule = brokenLimit(licenses, pool, asked)
    if (rule !== undefined) {
      return refuse('borrowExceeded', { product, borrowed: pool.borrowed, max: rule.amount, rule })
    }
    const isLost = isLostToCenter(licenses, pool, user)
    return !isLost && licenses.decide(asked, undefined) ? asked : deny(licenses, asked, [product])
  },

  take({ licenses, core }, session, { owner, user, untilWallMs: wantedMs }, asked) {
    const pool = asked.chosen!
    const isLeased = pool.delegated > 0
    const untilWallMs = isLeased
      ? Math.min(wantedMs, leasedLoanEndMs(licenses, pool, asked.subject.user))
      : wantedMs
    noteServed(licenses, asked)
    const seat = licenses.seats.seatFor(asked, pool, asked.verdict)
    if (asked.seat !== undefined) licenses.loans.countFor(seat, asked.subject)
    licenses.usage.checkedOut(licenses.tally.accountOf(seat))
    const sinceMs = licenses.validity.nowMs()
    const deadlineMs = core.timeMs + (untilWallMs - sinceMs)
    // Use the first characters of the session's secret key as the secret in the loan's ticket (the code needed to
    // return the unit). They do not reveal the rest of the key.
    const secret = session.key.slice(0, SECRET_LENGTH)
    const entry = new Borrow(seat, core.nextOrder(), {
      sinceMs,
      untilWallMs,
      deadlineMs,
      secret,
      namespace: session.namespace,
    })
    lend(licenses, entry)
    // Check whether the borrower is a site (another cluster of the customer). A site gives the unit to its own users,
    // so a named-user unit must not stay assigned to the site after the loan ends.
    const share = licenses.sites.share(user, pool.product)
    if (share !== undefined) licenses.seats.unassign(seat)
    if (share?.site?.used.has(pool.product) === false) {
      share.site.used.set(pool.product, 0)
      core.rows.mark(share.site)
    }
    core.rows.mark(entry)
    core.rows.mark(seat)
    licenses.loans.settle(pool, asked.subject.user)
    licenses.tally.measure(pool)
    core.emitReason('license.borrowed', session.namespace, pool.label, session.id, owner, user, entry.id)
    return {
      ok: true,
      value: { grant: entry.order, borrow: entry.ticket, ...(untilWallMs < wantedMs && { untilWallMs }) },
    }
  },
}

const SECRET_LENGTH = 12

/**
 * Returns the borrower's identity (user, group, company, host) for the license rules, and the borrower's existing seat
 * (counted units), which the loan will share. A borrower who is signed in has the identity of that sign-in. For any
 * other borrower, the identity comes from the existing seat or only the user name, with the requested or default
 * business group.
 */
function borrowerOf(
  licenses: Licenses,
  pool: Pool | undefined,
  user: string,
  named: string | undefined,
): Pick<LicenseRequestFields, 'subject' | 'seat'> {
  if (pool === undefined) return { subject: subjectOf(user) }
  const seat = licenses.loans.seatToShare(pool, user)
  if (seat?.firstGrant !== undefined) return { seat, subject: { ...seat.firstGrant.subject, user } }
  const known = seat?.subject ?? subjectOf(user)
  const group = named ?? (known.group || defaultGroupOf(licenses, pool.product))
  return { seat, subject: licenses.subjectOf({ ...known, group }) }
}

function checkGroup(licenses: Licenses, product: number, group: string | undefined): Refusal | undefined {
  if (group === undefined) return undefined
  if (!isName(group) || !isText(group)) return invalid('group', group, NAME_EXPECTED)
  const options = licenses.catalog.hasGroups ? groupsOf(licenses, product) : []
  if (options.length === 0 || options.includes(group)) return undefined
  return invalid('group', group, expect('anyOf', { options }))
}

function checkEnd({ validity }: Licenses, untilWallMs: number, endMs: number): Refusal | undefined {
  const nowMs = validity.nowMs()
  const longestMs = nowMs + BORROW_DAYS_MAX * 86_400_000
  const isEnding = validity.refusal() === undefined && endMs < longestMs
  const lastMs = isEnding ? endMs : longestMs
  if (Number.isSafeInteger(untilWallMs) && untilWallMs > nowMs && untilWallMs <= lastMs) return undefined
  const expected = expect('range', { min: nowMs + 1, max: lastMs })
  if (!isEnding) return invalid('untilWallMs', untilWallMs, expected)
  const end = new Date(lastMs).toISOString()
  return invalid('untilWallMs', untilWallMs, expect('beforeLicenseEnd', { min: nowMs + 1, max: lastMs, end }))
}

/**
 * Returns the `borrowMax` rule that one more loan would break, or undefined if there is none. Few units are borrowed at
 * a time, so a scan of all loans is cheap.
 */
function brokenLimit(licenses: Licenses, pool: Pool, asked: LicenseRequest): LicenseRule | undefined {
  if (pool.rules === undefined) return undefined
  for (const { rule } of [...pool.rules.match(asked.subject)]) {
    if (rule.kind !== 'borrowMax') continue
    const seats: Seat[] = []
    for (const entry of licenses.borrows.values()) {
      if (entry.seat.pool !== pool) continue
      if (pool.rules.match(entry.seat.subject).some((bound) => bound.rule === rule)) seats.push(entry.seat)
    }
    const borrowed = new Set(seats.filter((seat) => seat !== asked.seat)).size
    if (borrowed >= rule.amount!) return rule
  }
  return undefined
}
