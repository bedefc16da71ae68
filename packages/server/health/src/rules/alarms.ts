import type { Examination, Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'

// These health rules check whether an alarm would be delivered. Each member's alarm job reports its state to all
// members, even while its own member is stopped.

type Job = NonNullable<Examination['alarms']>['jobs'][number]

/**
 * The time without a report after which a member's alarm job is considered not to be running. The job starts every
 * minute, and may take two minutes.
 */
const IDLE_MS = 180_000

export function checkAlarms({ best, patients }: Facts): Finding[] {
  const jobs = patients
    .flatMap(({ examination }) => examination?.alarms?.jobs ?? [])
    .toSorted((one, other) => one.ageMs - other.ageMs)
  const members = best.members.map(({ id, name }) => ({
    name,
    job: jobs.find(({ member }) => member === id),
    patient: patients.find(({ status }) => status.node === id),
  }))
  const running = members.filter(({ job }) => job !== undefined && job.ageMs < IDLE_MS)
  const troubles = members.flatMap((member): Finding[] => {
    const { job, name, patient } = member
    const failures = job?.failures.map((failure) => deliveryFailure(name, failure)) ?? []
    if (running.includes(member))
      return job!.targets === 0 && failures.length === 0 ? [warn('alarmsNone', { name })] : failures
    const alarms = patient?.examination?.alarms
    // If the member did not answer, or its version does not report on alarm jobs, return only the known delivery
    // failures.
    if (patient === undefined || alarms === undefined) return failures
    if (alarms.isConfigured === false) return [warn('alarmsNone', { name })]
    if (patient.status.uptimeMs < IDLE_MS) return failures
    const idle = patient.examination?.container ? 'containerAlarmIdle' : 'alarmJobIdle'
    if (job !== undefined || alarms.isConfigured) return [bad(idle, { name }), ...failures]
    return running.length > 0 ? [warn('alarmsNone', { name })] : []
  })
  troubles.push(...differences(running))
  if (troubles.length > 0 || running.length === 0) return troubles
  return [ok('alarms', { names: running.map(({ name }) => name).join(', ') })]
}

export interface AlarmOutline {
  /**
   * The names of the members that run the periodic job that sends alarms, and have at least one recipient configured.
   * Empty if no alarm would be sent.
   */
  readonly senders: readonly string[]
  /** The names of the recipients of alarms, such as e-mail addresses. */
  readonly receivers: readonly string[]
}

/** Returns which members send alarms, and who gets them. */
export function alarmOutlineOf({ best, patients }: Facts): AlarmOutline {
  const jobs = patients
    .flatMap(({ examination }) => examination?.alarms?.jobs ?? [])
    .filter(({ ageMs, targets }) => ageMs < IDLE_MS && targets > 0)
  return {
    senders: best.members
      .filter(({ id }) => jobs.some(({ member }) => member === id))
      .map(({ name }) => name),
    receivers: [...new Set(jobs.flatMap(({ receivers = [] }) => receivers))],
  }
}

/**
 * Warns if the members' alarm jobs have different recipients. Each member sends only to the recipients in its own
 * configuration, so the other members could not deliver an alarm that it failed to send.
 */
function differences(running: readonly { name: string; job: Job | undefined }[]): Finding[] {
  const [first, ...rest] = running.filter(({ job }) => job?.digest !== undefined)
  const names = rest.filter(({ job }) => job?.digest !== first?.job?.digest).map(({ name }) => name)
  return first && names.length > 0
    ? [warn('alarmsDiffer', { name: first.name, names: names.join(', ') })]
    : []
}

export function deliveryFailure(name: string, { address, kind, reason }: Job['failures'][number]): Finding {
  const code = kind === 'watcher' ? 'watcherFailed' : kind === 'settings' ? 'alarmSettings' : 'alarmFailed'
  return bad(code, { address, cause: reason, name })
}
