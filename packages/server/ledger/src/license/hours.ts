import { dayOf } from '@tranca/license-key'

// The length of one hour. Usage records number the wall-clock hours from the start of 1970.

export const HOUR_MS = 3_600_000

/**
 * Formats the start of an hour as an ISO timestamp, such as `2026-01-31T17:00:00.000Z`. `hour` is the number of hours
 * since 1970.
 */
export function hourText(hour: number): string {
  return `${dayOf(hour * HOUR_MS, 0)}T${String(hour % 24).padStart(2, '0')}:00:00.000Z`
}
