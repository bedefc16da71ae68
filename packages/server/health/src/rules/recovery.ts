import { examinationsOf, type Facts } from '../facts.ts'
import { bad, type Finding, info, ok, warn } from '../finding.ts'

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
  const isAtRisk =
    writers.length > 0 &&
    writers.every(({ backup, isBackupWithData }) => isBackupWithData && !backup?.command)
  return isAtRisk ? [info('backupsWithData')] : []
}

/**
 * Says when `backup.command` last took a backup off a machine, and warns about each member at which the command fails.
 * Each member sends its own backups, so one member whose command works keeps the copy recent.
 */
export function checkBackupCommand(facts: Facts): Finding[] {
  const senders = examinationsOf(facts).flatMap(({ backup, name, user }) =>
    backup?.command ? [{ name, user, everyHours: backup.everyHours, ...backup.command }] : [],
  )
  if (senders.length === 0) return []
  const failures = senders.flatMap(({ failure, minutes, name, user }) => {
    if (failure === undefined) return []
    if (failure.cause === 'time') return [warn('backupCommandSlow', { name, minutes })]
    const code = failure.cause === 'start' ? 'backupCommandMissing' : 'backupCommandFailed'
    return [warn(code, { name, user, code: failure.code })]
  })
  const [newest] = senders
    .flatMap(({ everyHours, last, name }) => (last ? [{ everyHours, name, ...last }] : []))
    .toSorted((one, other) => other.writtenMs - one.writtenMs)
  if (newest === undefined) return [...failures, info('backupNotSent')]
  const { everyHours, name, sentMs, writtenMs } = newest
  // Without a failure, an old copy is no fault of the command: the machines were off, or `backupOld` names the cause.
  const isOld = failures.length > 0 && facts.nowMs - writtenMs > 2 * everyHours * 3_600_000
  return isOld
    ? [bad('backupSentOld', { ageMs: facts.nowMs - writtenMs, name }), ...failures]
    : [...failures, ok('backupSent', { ageMs: Math.max(0, facts.nowMs - sentMs), name })]
}

/**
 * Reports that the cluster was set back to older data in which no counter is held (blocked until its numbers are
 * checked). The suggested command would release held counters unchanged, so the finding appears only if there are none.
 */
export function checkSetBackWithoutCounters({ best: { held, setBack } }: Facts): Finding[] {
  return setBack !== undefined && held === 0 ? [info('setBackWithoutCounters')] : []
}
