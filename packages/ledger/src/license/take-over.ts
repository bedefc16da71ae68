import type { LicenseKey } from '@tranca/license-key'
import type { History } from '../history/history.ts'
import { followCalendar } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { replaceCatalog } from './replace-catalog.ts'

/** The calendar has reached another key, or a day on which extra units begin or end. */
export function takeOver(licenses: Licenses, history: History, key: LicenseKey): void {
  const value = String(key.serial)
  const isSameKey = key.serial === licenses.validity.key?.serial
  replaceCatalog(licenses, key)
  followCalendar(licenses)
  history.write(isSameKey ? 'license.extraUnits' : 'license.keyInForce', { value })
  licenses.core.emitReason('license.key', '', '', 0, '', value, key.kind)
}
