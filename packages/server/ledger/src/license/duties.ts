import { expect } from '@tranca/messages'
import { REASON_LENGTH_MAX } from '../limits.ts'
import type { Duty } from '../operation.ts'
import { DONE, invalid, refuse } from '../result.ts'
import { followLapses } from './lapses.ts'
import { followCalendar, loanById, loanByTicket } from './lend.ts'
import { followSuccessions, successionRefusal } from './successions.ts'
import { ageTimedGrants } from './timed-grant-ends.ts'
import { noteDay } from './unmet-demand.ts'
import { waitingFor } from './waiting.ts'

/**
 * Updates the ledger's calendar, which decides whether license keys are valid, with the time of the members' clocks.
 * The leader proposes this command every hour, after its election, and when the clocks have been changed.
 */
export const licenseCalendar: Duty<'license.calendar'> = ({ licenses }, { wallMs }) => {
  const { validity } = licenses
  if (!isInstant(wallMs)) return invalid('wallMs', wallMs, expect('instant'))
  ageTimedGrants(licenses, wallMs)
  const accepted = validity.tell(wallMs)
  followCalendar(licenses)
  followLapses(licenses)
  if (accepted) licenses.forgetOld()
  noteDay(licenses, waitingFor(licenses))
  return { ok: true, value: { accepted, calendarMs: validity.nowMs(), validity: validity.state } }
}

/** Records that the vendor's online service has validated the license key. */
export const licenseValidated: Duty<'license.validated'> = (state, { wallMs, successions, ...more }) => {
  const { licenses } = state
  const { validity } = licenses
  if (!isInstant(wallMs)) return invalid('wallMs', wallMs, expect('instant'))
  const refusal = successionRefusal(state, successions)
  if (refusal !== undefined) return refusal
  followSuccessions(state, successions)
  validity.validated(more)
  followCalendar(licenses)
  return { ok: true, value: { validity: validity.state } }
}

/** Records that the validation of the license key by the vendor's online service has failed. */
export const licenseNotValidated: Duty<'license.notValidated'> = (
  { licenses },
  { cause, reason, nextMs },
) => {
  licenses.validity.notValidated({ cause, reason, nextMs })
  return DONE
}

/**
 * Restricts the license because its key has failed the integrity check. An empty `reason` lifts the restriction,
 * because the key passes the check again.
 */
export const licenseRestrict: Duty<'license.restrict'> = ({ licenses }, { reason }) => {
  if (typeof reason !== 'string' || reason.length > REASON_LENGTH_MAX) {
    return invalid('reason', typeof reason, expect('length', { min: 0, max: REASON_LENGTH_MAX }))
  }
  licenses.validity.restrict(reason)
  return DONE
}

/**
 * Records that a signed offline token is issued for a borrowed unit. From then on the unit counts as used until the end
 * of the loan, even if it is returned early.
 */
export const licenseTokenIssued: Duty<'license.tokenIssued'> = (
  { licenses, core },
  { borrow, byAdmin = false },
) => {
  const entry = byAdmin ? loanById(licenses, borrow) : loanByTicket(licenses, borrow)
  if (entry === undefined) return refuse('unknownBorrow', { borrow })
  if (!entry.isOut) {
    entry.isOut = true
    core.rows.mark(entry)
  }
  return { ok: true, value: { borrow: entry.ticket } }
}

function isInstant(wallMs: number): boolean {
  return Number.isSafeInteger(wallMs) && wallMs > 0
}
