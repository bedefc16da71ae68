import { ownPlatform } from '@tranca/tool/internal/system-advice'
import type { Facts } from './facts.ts'
import type { Finding } from './finding.ts'

/**
 * Marks a finding whose advice is followed on Windows. The system is that of the member that the finding names. Otherwise
 * it is the one that all members have, or else that of this program.
 */
export function withPlatform<T extends Finding>({ patients }: Facts, finding: T): T {
  const named = patients.filter(({ status }) => status.name === finding.values.name)
  const concerned = named.length > 0 ? named : patients
  const known = new Set(concerned.flatMap(({ examination }) => examination?.platform ?? []))
  const platform = known.size === 1 ? [...known][0] : ownPlatform()
  return platform === 'win32' ? { ...finding, platform } : finding
}
