import type { Facts, PastEvent } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'
import { isDuringDrill } from './drills.ts'

// These health rules use the cluster's history to report faults that began and ended between two checks. The findings
// are only warnings, because the cluster is serving again.

/**
 * The time without a leader from which a past outage is reported, because clients may have lost their sessions. It is
 * half the default session TTL: a client's last renewal is already some seconds old, and the client gives up its
 * session before the TTL ends.
 */
const OUTAGE_MS = 15_000
/**
 * How long a past fault is still reported. It is longer than the quiet hours during which an alarm recipient gets no
 * warnings.
 */
const SHOWN_MS = 86_400_000
/**
 * The number of unplanned elections, or of starts of one member, within one hour that is reported as a repeated fault.
 */
const REPEATED = 3
const REPEATED_WITHIN_MS = 3_600_000
/**
 * The time before and after a membership change or an upgrade in which a restart of the whole cluster is considered
 * planned. While a cluster is set up or moved, its members normally start without a leader.
 */
const SETUP_MS = 600_000
const SETUP_KINDS: ReadonlySet<string> = new Set(['member.added', 'member.promoted', 'member.moved'])

export function checkPast({ best, nowMs, past, patients }: Facts): Finding[] {
  if (past === undefined) return []
  // Use the leader's clock as the current time, because the timestamps in the history come from that clock.
  const wallMs = patients.find(({ status }) => status.node === best.node)?.examination?.wallMs ?? nowMs
  const restoredAt = past.events.findIndex(({ kind }) => kind === 'cluster.restored')
  const events = restoredAt < 0 ? past.events : past.events.slice(0, restoredAt)
  const recent = events.filter(({ atMs }) => wallMs - atMs < SHOWN_MS)
  const changes = recent.filter(({ kind }) => kind === 'leader.changed')
  const hasBeginning = past.isWhole || restoredAt >= 0
  const first = hasBeginning ? events.findLast(({ kind }) => kind === 'leader.changed') : undefined
  const isAlone = best.members.filter(({ role }) => role === 'voter').length < 2

  const outages = changes.filter(({ value }) => Number(value) >= OUTAGE_MS)
  const coldStart = changes.find(
    (change) => change.reason === 'started' && change !== first && !isAlone && !isPlanned(change, events),
  )
  const unintended = recent.filter((event) => !isDuringDrill(event, events))
  const elections = burstOf(unintended.filter(isLostLeader))
  const starts = best.members.flatMap(({ name }) => {
    const burst = burstOf(
      unintended.filter((event) => event.name === name && isUnplannedStart(event, events)),
    )
    return burst ? [warn('startsRepeated', { ...burst, name })] : []
  })
  const [outage] = outages
  const copy = recent.find(({ kind }) => kind === 'cluster.copyUsed')
  return [
    ...(outage
      ? [warn('outageOver', { atMs: outage.atMs, count: outages.length, forMs: Number(outage.value) })]
      : []),
    ...(coldStart ? [warn('clusterRestarted', { atMs: coldStart.atMs })] : []),
    ...(elections ? [warn('electionsRepeated', elections)] : []),
    ...starts,
    ...(copy ? [warn('copyUsed', { atMs: copy.atMs, client: copy.name })] : []),
  ]
}

/**
 * Returns a number that distinguishes a finding about a past event from the next finding with the same code. Repeated
 * elections or starts get one number per day. Returns undefined for a finding about the present.
 */
export function occasionOf({ code, values: { atMs } }: Finding): number | undefined {
  if (code === 'outageOver' || code === 'clusterRestarted' || code === 'copyUsed') return Number(atMs)
  if (code === 'electionsRepeated' || code === 'startsRepeated') return Math.floor(Number(atMs) / SHOWN_MS)
  return undefined
}

/**
 * Returns the end time and the event count of the latest hour that had at least `REPEATED` of these events. Returns
 * undefined if there was no such hour.
 */
function burstOf(events: readonly PastEvent[]): { atMs: number; count: number } | undefined {
  return events
    .map(({ atMs }, at) => ({
      atMs,
      count: events.slice(at).filter((earlier) => atMs - earlier.atMs < REPEATED_WITHIN_MS).length,
    }))
    .find(({ count }) => count >= REPEATED)
}

function isLostLeader({ kind, reason }: PastEvent): boolean {
  return kind === 'leader.changed' && (reason === 'silent' || reason === 'noMajority')
}

function isPlanned({ atMs }: PastEvent, events: readonly PastEvent[]): boolean {
  return events
    .filter((event) => Math.abs(event.atMs - atMs) < SETUP_MS)
    .some((event) => SETUP_KINDS.has(event.kind) || isUpgrade(event, events))
}

/**
 * Returns true if the event is an unplanned start of a member. Upgrades and starts of a drained member are planned. So
 * is a start that has a `reason`, which marks a new or repaired member.
 */
function isUnplannedStart(start: PastEvent, events: readonly PastEvent[]): boolean {
  if (start.kind !== 'member.started' || start.reason !== '' || isUpgrade(start, events)) return false
  return lastBefore(start, events, 'member.drained', 'member.undrained')?.kind !== 'member.drained'
}

function isUpgrade(event: PastEvent, events: readonly PastEvent[]): boolean {
  if (event.kind !== 'member.started') return false
  const before = lastBefore(event, events, 'member.started')
  return before !== undefined && before.value !== event.value
}

/** Returns the latest event before the given one that concerns the same member and has one of these kinds. */
function lastBefore({ id, name }: PastEvent, events: readonly PastEvent[], ...kinds: string[]) {
  return events.find((event) => event.id < id && event.name === name && kinds.includes(event.kind))
}
