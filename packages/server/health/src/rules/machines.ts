import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, warn } from '../finding.ts'
import { okIfAllSeen } from './unknown.ts'

// These health rules evaluate what each member reports about its own machine.

const GIGABYTE = 1e9
/** The free disk space below which a member gets a warning. The ledger and its log rarely need more than this. */
const DISK_WARN_BYTES = 2 * GIGABYTE
const DISK_BAD_BYTES = 0.5 * GIGABYTE
const SYNC_WARN_MS = 20
const SYNC_BAD_MS = 100
/**
 * A member that uses at least this share of its file descriptor limit gets a health finding with the severity `bad`.
 */
const DESCRIPTORS_BAD = 0.8
const DESCRIPTORS_WANTED = 4_096

/**
 * Reports systemd units that are not enabled, timers that do not run, and containers whose background jobs do not run.
 * A unit that was started but not enabled does not start again after a reboot.
 */
export function checkUnits(facts: Facts): Finding[] {
  return examinationsOf(facts).flatMap(({ container, disabledUnits = [], idleTimers = [], name }) => [
    ...disabledUnits.map((unit) => warn('unitDisabled', { name, unit })),
    ...idleTimers
      .filter((unit) => !disabledUnits.includes(unit))
      .map((unit) => warn('timerIdle', { name, unit })),
    ...(container?.isSupervised === false ? [bad('containerUnsupervised', { name })] : []),
    ...(container?.isSupervised && container.isRenewalIdle ? [warn('containerRenewalIdle', { name })] : []),
  ])
}

export function checkFiles(facts: Facts): Finding[] {
  return examinationsOf(facts).flatMap(({ disks, foreignFiles, name, user }) => {
    const [file] = foreignFiles
    if (file === undefined) return []
    const directory = disks.find(({ use }) => use === 'data')?.path ?? file
    return [bad('foreignFiles', { directory, file, name, user })]
  })
}

export function checkDescriptors(facts: Facts): Finding[] {
  const known = examinationsOf(facts).flatMap(({ descriptors, name }) =>
    descriptors ? [{ name, ...descriptors }] : [],
  )
  const low = known.flatMap(({ max, name, open }) => {
    if (open >= DESCRIPTORS_BAD * max) return [bad('descriptorsFull', { max, name, open })]
    return max < DESCRIPTORS_WANTED ? [warn('descriptorsFew', { max, name })] : []
  })
  return low.length > 0 ? low : okIfAllSeen(facts, known.length, ok('descriptors'))
}

export function checkDisks(facts: Facts): Finding[] {
  const disks = examinationsOf(facts).flatMap(({ disks, name }) => disks.map((disk) => ({ name, ...disk })))
  const low = disks.flatMap((disk) => {
    const { freeBytes, freeFiles, name, path, totalFiles } = disk
    const values = { free: gigabytes(freeBytes), name, path }
    const findings: Finding[] = []
    if (freeBytes < DISK_BAD_BYTES) findings.push(bad('diskFull', values))
    else if (freeBytes < DISK_WARN_BYTES) findings.push(warn('diskLow', values))
    if (totalFiles > 0 && freeFiles < 0.02 * totalFiles) findings.push(bad('filesFull', { name, path }))
    if (disk.inMemory === true) findings.push(warn('diskInMemory', { name, path }))
    return findings
  })
  const unmeasured = examinationsOf(facts).filter(({ disks }) => !disks.some(({ use }) => use === 'data'))
  if (low.length + unmeasured.length > 0)
    return [...low, ...unmeasured.map(({ name }) => info('diskUnknown', { name }))]
  const free = gigabytes(Math.min(...disks.map(({ freeBytes }) => freeBytes)))
  return okIfAllSeen(facts, examinationsOf(facts).length, ok('disks', { free }))
}

export function checkSyncTimes({ best, patients }: Facts): Finding[] {
  const known = patients.flatMap(({ status: { name, syncMs } }) =>
    syncMs === undefined ? [] : [{ name, syncMs }],
  )
  const slow = known.filter(({ syncMs }) => syncMs >= SYNC_WARN_MS)
  if (slow.length > 0) {
    return slow.map(({ name, syncMs }) => (syncMs >= SYNC_BAD_MS ? bad : warn)('diskSlow', { name, syncMs }))
  }
  // Do not report the disks as fast while one of them hangs, because only completed writes are timed. The member with
  // the hung disk reports that problem itself.
  if (best.members.some(({ hungMs }) => hungMs !== undefined)) return []
  const slowest = Math.max(...known.map(({ syncMs }) => syncMs))
  return okIfAllSeen({ best }, known.length, ok('syncTimes', { time: slowest.toFixed(1) }))
}

function gigabytes(bytes: number): string {
  return (bytes / GIGABYTE).toFixed(1)
}
