import type { Ledger } from '@tranca/ledger'
import { SCHEDULE_LEVEL } from '@tranca/ledger/internal'
import type { KeyBody, LicenseKey } from '@tranca/license-key'
import { displacesEarly } from '@tranca/license-key/internal'
import { type Refusal, refuse } from '../parts/refusal.ts'
import type { KeyInstallCommand } from './check-key-file.ts'

/**
 * Refuses a license key with a future start date if it would replace the installed key too early. That is possible only
 * below the feature level `SCHEDULE_LEVEL`, where the ledger cannot keep a new key waiting until its start date.
 * Returns undefined if there is no reason to refuse.
 */
export function earlyKeyRefusal(
  ledger: Pick<Ledger, 'level' | 'licenseKey'>,
  command: KeyInstallCommand,
): Refusal | undefined {
  const { level } = ledger
  if (level >= SCHEDULE_LEVEL) return undefined
  const { body, nowMs } = ledger.licenseKey()
  const key = JSON.parse(command.body) as KeyBody
  if (body === '' || key.kind !== 'license') return undefined
  if (!displacesEarly(key, JSON.parse(body) as LicenseKey, nowMs)) return undefined
  return refuse('levelTooLow', { needs: SCHEDULE_LEVEL, level, validFrom: key.validFrom })
}
