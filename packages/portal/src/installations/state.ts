import { CONTINGENCY_DAYS } from '@tranca/license-key'
import type { Selectable } from 'kysely'
import type { InstallationState } from '../api/index.ts'
import type { InstallationTable } from '../store/tables.ts'

export type InstallationRow = Selectable<InstallationTable>

const DAY_MS = 86_400_000
/** An id that nobody activated is void after this time. */
export const UNUSED_DAYS = 30
/** The days without a refresh after which an installation counts as late. */
const LATE_DAYS = 3

/** Returns an installation's state at an instant. Only actions are stored, and the other states follow from the time. */
export function stateOf(row: InstallationRow, utcOffsetMinutes: number, nowMs: number): InstallationState {
  if (row.state === 'released') return 'released'
  if (row.revoked !== null) return 'revoked'
  if (row.state === 'created') return nowMs > row.createdMs + UNUSED_DAYS * DAY_MS ? 'expired' : 'created'
  if (row.state === 'duplicate') return 'duplicate'
  if (row.validUntil === null) return 'expired'
  const days = daysUntil(row.validUntil, utcOffsetMinutes, nowMs)
  if (days <= 0) return 'expired'
  if (days <= CONTINGENCY_DAYS) return 'contingency'
  if (row.binding?.isCarried) return 'active'
  return nowMs - (row.lastRefreshMs ?? row.createdMs) > LATE_DAYS * DAY_MS ? 'late' : 'active'
}

/** Returns the days left until `day`, including today: 1 on that day itself. */
export function daysUntil(day: string, utcOffsetMinutes: number, nowMs: number): number {
  const endMs = Date.parse(`${day}T00:00:00Z`) + DAY_MS - utcOffsetMinutes * 60_000
  return Math.ceil((endMs - nowMs) / DAY_MS)
}
