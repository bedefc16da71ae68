import type { RequestOf } from '@tranca/protocol'
import { Session } from '../graph.ts'
import { licenseBorrow } from '../license/borrow.ts'
import { Borrow } from '../license/borrowed.ts'
import { lend } from '../license/lend.ts'
import type { Pool } from '../license/pool.ts'
import { type Subject, subjectOf } from '../license/rules.ts'
import type { Refusal } from '../result.ts'
import type { State } from '../state.ts'
import { type Effects, reasonOf } from './effects.ts'
import type { KeptSeat, UnitHolder } from './holders.ts'
import { NO_SESSION } from './scratch.ts'
import type { Steps } from './types.ts'

/**
 * Copies a seat (the license units of one consumer) into the preview's temporary ledger. If the seat is borrowed,
 * records whether the same loan would be refused after the change.
 */
export function keepSeat(state: State, kept: KeptSeat, effects: Effects): void {
  const { licenses, core } = state
  const { pool, subject } = kept.seat
  const share = licenses.sites.share(subject.user, pool.product)
  // Select the loans of a license unit that still exist at the simulated time. A user's loan ends at its deadline. A
  // site (a remote cluster) renews its loans, so they last as long as the site's share still includes this unit.
  const loans = kept.loans.filter(({ deadlineMs }) => (share ? share.max > 0 : deadlineMs > core.timeMs))
  const before = loans.some(({ isReturned }) => !isReturned) ? askLoan(state, pool, subject) : undefined
  copySeat(state, { ...kept, loans })
  if (before === undefined) return
  // Simulate the loan request again, now that the borrower's seat (license units) exists in the temporary ledger. Only
  // this second attempt detects rules that exclude the borrower's host or company, which are stored with the seat. Only
  // the first attempt, without the seat, detects a shortage of units.
  const after = askLoan(state, pool, subject)
  if (!after.ok && after.cause === 'excluded') refuseLoan(state, pool, subject, after, effects)
  else if (!before.ok && before.cause !== 'excluded') refuseLoan(state, pool, subject, before, effects)
}

/**
 * Copies a seat (the license units of one consumer) into the preview's temporary ledger, if it is still borrowed,
 * assigned or lingering at that ledger's time.
 */
function copySeat({ licenses, core }: State, { seat: real, row, loans }: KeptSeat): void {
  const pool = licenses.catalog.pools.get(row.pool)
  if (pool === undefined) return
  const isSameNature = pool.spec.nature === real.pool.spec.nature
  const lingers = isSameNature && row.state === 'lingering' && row.deadlineMs > core.timeMs
  const isAssigned = isSameNature && row.assigned
  if (loans.length === 0 && !lingers && !isAssigned) return
  const seat = licenses.seats.newSeat(
    pool,
    row.key,
    licenses.subjectOf(real.subject),
    lingers ? row.units : 1,
  )
  if (isAssigned) licenses.seats.assign(seat, '')
  for (const loan of loans) lend(licenses, new Borrow(seat, loan.order, loan.rowValue()))
  if (lingers) licenses.seats.keepAgain({ ...row, seat, assignedBy: '', askedLingerMs: row.askedLingerMs })
}

/**
 * Simulates that a site borrows all license units that its new share allows, and records the loans that are refused.
 */
export function* fillShare(state: State, share: RequestOf<'site.delegate'>, effects: Effects): Steps {
  const { sites, catalog } = state.licenses
  const site = sites.find(share.site)!
  const pool = catalog.pool(share.product, 'production')
  if (pool === undefined) return
  site.cluster ||= 'preview'
  const lent = sites.unitsOf(site.name).filter(({ entry }) => entry.seat.pool === pool)
  for (let unit = 1; unit <= share.max; unit += 1) {
    if (lent.some((one) => one.unit === unit)) continue
    const subject = subjectOf(`site:${site.name}/${site.cluster}/${unit}`)
    const loan = askLoan(state, pool, subject)
    if (loan.ok) loan.take()
    else refuseLoan(state, pool, subject, loan, effects)
    yield
  }
}

function askLoan(
  state: State,
  { product, installation }: Pool,
  { user, group }: Subject,
): Refusal | { readonly ok: true; take(): void } {
  const session = new Session({ ...NO_SESSION, installation })
  const untilWallMs = Math.floor(state.licenses.validity.nowMs()) + 1
  const request = {
    op: 'license.borrow',
    owner: 'preview',
    product,
    user,
    untilWallMs,
    ...(group && { group }),
  } as const
  const found = licenseBorrow.look(state, session, request)
  return found.ok ? { ok: true, take: () => licenseBorrow.take(state, session, request, found, 0) } : found
}

function refuseLoan(
  { licenses }: State,
  pool: Pool,
  subject: Subject,
  refusal: Refusal,
  effects: Effects,
): void {
  const session = { ...NO_SESSION, installation: pool.installation }
  const site = licenses.sites.share(subject.user, pool.product)?.site
  const holder: UnitHolder = site
    ? { kind: 'site', id: subject.user, subject: subjectOf(site.name), session }
    : { kind: 'loan', id: subject.user, subject, session }
  effects.add('notLentAgain', reasonOf(refusal), holder, 1)
}
