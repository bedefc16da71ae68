import { ownPlatform } from '@tranca/tool/internal/system-advice'
import type { Facts } from './facts.ts'
import type { Finding } from './finding.ts'

/**
 * Sets `platform` on a finding whose advice is to be followed on Windows. Uses the operating system of the member that
 * the finding names or, if it names none, the system that all members share. If that is unknown or mixed, uses the
 * system of this process.
 */
export function withPlatform<T extends Finding>({ patients }: Facts, finding: T): T {
  const named = patients.filter(({ status }) => status.name === finding.values.name)
  const concerned = named.length > 0 ? named : patients
  const known = new Set(concerned.flatMap(({ examination }) => examination?.platform ?? []))
  const platform = known.size === 1 ? [...known][0] : ownPlatform()
  return platform === 'win32' ? { ...finding, platform } : finding
}
