import { parseDetail } from '../finding-detail.ts'
import type { TimelineEntry } from '../timeline.ts'

/** What a fault has stopped: only the licenses, or numbers and locks too. */
export type Stopped = 'licenses' | 'all'

/**
 * The codes of the faults that stop a service for all users, each with the services that stop. A code is that of a
 * health finding, or of a problem that a member reports about itself.
 */
const STOPPED_BY_CODE: ReadonlyMap<string, Stopped> = new Map([
  ['disksHang', 'all'],
  ['noHardlockOver', 'all'],
  ['noHardlock', 'licenses'],
  ['licenseEnded', 'licenses'],
  ['licenseRestricted', 'licenses'],
])

/** Returns what the fault of a timeline entry has stopped for everybody, or undefined if it stopped nothing. */
export function stopOf({ kind, name, detail, severity }: TimelineEntry): Stopped | undefined {
  if (severity !== 'bad') return undefined
  if (kind === 'service.interrupted' || kind === 'leader.changed') return 'all'
  if (!kind.startsWith('finding.')) return undefined
  return STOPPED_BY_CODE.get(name === 'complaint' ? (parseDetail(name, detail).problem?.code ?? '') : name)
}
