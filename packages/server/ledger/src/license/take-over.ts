import type { LicenseKey } from '@tranca/license-key'
import type { History } from '../history/history.ts'
import { followCalendar } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { replaceCatalog } from './replace-catalog.ts'

/**
 * Applies a scheduled change of the license to the pools. It is called when the calendar reaches the first day of
 * another license key, or a day on which temporary extra units begin or end.
 */
export function takeOver(licenses: Licenses, history: History, key: LicenseKey, sinceMs: number): void {
  const value = String(key.serial)
  const isSameKey = key.serial === licenses.validity.key?.serial
  replaceCatalog(licenses, key, sinceMs)
  followCalendar(licenses)
  history.write(isSameKey ? 'license.extraUnits' : 'license.keyInForce', { value })
  licenses.core.emitReason('license.key', '', '', 0, '', value, key.kind)
}
