import type { Ledger } from '@tranca/ledger'
import { SCHEDULE_LEVEL } from '@tranca/ledger/internal'
import type { KeyBody, LicenseKey } from '@tranca/license-key'
import { displacesEarly } from '@tranca/license-key/internal'
import { type Refusal, refuse } from '../parts/refusal.ts'
import type { KeyInstallCommand } from './check-key-file.ts'

/**
 * Returns a refusal if a license key with a future start date would replace the installed key too early, and otherwise
 * undefined. This happens only at a low feature level, where older members cannot store a key until its start date.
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
