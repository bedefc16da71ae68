import { examinationsOf, type Facts } from '../facts.ts'
import { type Finding, info, warn } from '../finding.ts'

// These health rules check whether the cluster could be rebuilt in its current state if all its machines were lost.

/**
 * The name of the file with the alarm settings. Only root may read the file, so its digest is reported by the alarm
 * jobs and not by the members.
 */
const ALARM_FILE = 'alarm.yml'

/**
 * Warns if the recovery file (the saved settings for rebuilding the cluster) is outdated. The file is written on one
 * member, so a setting in it is current as long as any member has the same value.
 */
export function checkRecoveryFile(facts: Facts): Finding[] {
  const members = examinationsOf(facts).flatMap(({ recoveryFile }) => recoveryFile ?? [])
  const [last] = members.toSorted((one, other) => other.atMs - one.atMs)
  if (last === undefined) return []
  const jobs = examinationsOf(facts).flatMap(({ alarms }) => alarms?.jobs ?? [])
  const valuesOf = (name: string): string[] =>
    name === ALARM_FILE
      ? jobs.flatMap(({ digest }) => digest ?? [])
      : members.flatMap(({ current }) => (Object.hasOwn(current, name) ? [current[name]!] : []))
  const changed = [...new URLSearchParams(last.settings)]
    .filter(([name, value]) => valuesOf(name).length > 0 && !valuesOf(name).includes(value))
    .map(([name]) => name)
  return changed.length === 0
    ? []
    : [warn('recoveryFileOutdated', { atMs: last.atMs, list: changed.join(', ') })]
}

/**
 * Reports that all backups are on the same disks as the data. The finding is only a note, because another program may
 * copy the backups elsewhere.
 */
export function checkBackupDisks(facts: Facts): Finding[] {
  const members = examinationsOf(facts)
  if (members.length < facts.best.members.length) return []
  const writers = members.filter(({ backup }) => backup !== undefined)
  const isAtRisk = writers.length > 0 && writers.every(({ isBackupWithData }) => isBackupWithData)
  return isAtRisk ? [info('backupsWithData')] : []
}

/**
 * Reports that the cluster was set back to older data in which no counter is held (blocked until its numbers are
 * checked). The suggested command would release held counters unchanged, so the finding appears only if there are none.
 */
export function checkSetBackWithoutCounters({ best: { held, setBack } }: Facts): Finding[] {
  return setBack !== undefined && held === 0 ? [info('setBackWithoutCounters')] : []
}
