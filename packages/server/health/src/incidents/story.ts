import { historyText, type Wording } from '@tranca/messages'
import type { Style } from '../texts/index.ts'
import { endOf, findingTitle, type TimelineEntry } from '../timeline.ts'
import { type Incident, isAbsence } from './incidents.ts'
import { type Stopped, stopOf } from './stops.ts'

/** The summary of an incident lists at most this many causes, and at most this many groups of affected users. */
const NAMED_MAX = 4
/**
 * An incident's summary merges history entries that list users with the same problem, such as a refused license. Two
 * entries stay separate if their merged list would have more user names than this.
 */
const JOINED_NAMES_MAX = 50

/** The summary of an incident, in the words of one language. */
export interface Story {
  /** The history entry that best describes the incident (one fault of the cluster, with its consequences). */
  readonly main: TimelineEntry
  /**
   * The incident's headline, which says which service has stopped and why. If no service has stopped, the headline
   * describes the history entry `main`.
   */
  readonly title: string
  /** The sentences that say who was affected. */
  readonly notes: readonly string[]
}

export function storyOf({ entries }: Incident, texts: Wording, style: Style): Story {
  const textOf = (entry: TimelineEntry): string => {
    const whole = historyText(texts, { ...entry, title: findingTitle(entry, style) })
    // The text of a `service.interrupted` entry begins with "no service: ". Remove that prefix, because the summary of
    // the incident already says that the service stopped.
    const text = entry.kind === 'service.interrupted' ? whole.replace(/^[^:(]+: /, '') : whole
    const { incident, namespace } = entry
    return incident && namespace ? `${text}; ${texts.get('incident.namespace', { namespace })}` : text
  }
  const listOf = (some: readonly TimelineEntry[]): string[] => {
    const all = [...new Set(some.map(textOf))]
    const count = all.length - NAMED_MAX
    return count > 0 ? [...all.slice(0, NAMED_MAX), texts.get('incident.more', { count })] : all
  }
  const ranked = entries.toSorted((a, b) => rankOf(a) - rankOf(b))
  const main = ranked[0]!
  const hits = listOf(withUsersJoined(ranked.filter(isAboutUsers)))
  const stops = (['all', 'licenses'] as const).flatMap((stopped) => {
    const own = ranked.filter((entry) => stopOf(entry) === stopped)
    return own.length === 0 ? [] : [{ cause: own[0]!, text: stopText(stopped, own, texts, style) }]
  })
  const causes = listOf([
    ...(stops.length > 0 ? stops.map(({ cause }) => cause) : isAboutUsers(main) ? [] : [main]),
    ...ranked.filter(isAbsence),
    // A transfer of leadership counts as a cause of the incident only if it did not come after `main`, the entry that
    // describes the incident best. A later transfer is part of the recovery.
    ...ranked.filter(({ kind, atMs }) => kind === 'leader.handedOver' && atMs <= main.atMs),
  ]).join('; ')
  const title =
    stops.length > 0
      ? `${stops.map(({ text }) => text).join(' ')} ${texts.get('incident.why', { causes })}`
      : causes
  const hadNoLeader = stopOf(main) === 'all' && !main.kind.startsWith('finding.')
  const [first, ...notes] = [title, ...hits, hadNoLeader ? texts.get('incident.unknownUsers') : ''].filter(
    Boolean,
  )
  return { main, title: first!, notes }
}

/** Ranks a timeline entry by how well it explains its incident. A lower rank is better. */
function rankOf(entry: TimelineEntry): number {
  const isFinding = entry.kind.startsWith('finding.')
  const order = [
    stopOf(entry) !== undefined && !isFinding,
    stopOf(entry) !== undefined && entry.name !== 'complaint',
    stopOf(entry) !== undefined,
    entry.severity === 'bad' && !isAboutUsers(entry),
    isAbsence(entry),
    isAboutUsers(entry),
    !isFinding,
    true,
  ]
  return order.indexOf(true)
}

function isAboutUsers({ kind }: TimelineEntry): boolean {
  return kind.startsWith('users.') || kind.startsWith('sessions.')
}

/** Returns a sentence that says how long a service was down. `entries` are the history entries of that outage. */
function stopText(stopped: Stopped, entries: readonly TimelineEntry[], texts: Wording, style: Style): string {
  const fromMs = Math.min(...entries.map(({ atMs }) => atMs))
  const untilMs = Math.max(...entries.map(endOf))
  if (!Number.isFinite(untilMs)) return texts.get(`incident.${stopped}.lasts`)
  const hasBreak = entries.some(
    ({ atMs, count = 1 }) =>
      count > 1 || (atMs > fromMs && !entries.some((other) => other.atMs < atMs && atMs <= endOf(other))),
  )
  // A cluster that was restored from a backup does not know when the outage began, so this text gives no duration.
  if (entries.some(({ reason }) => reason === 'restored')) return texts.get('incident.all.restored')
  const form = hasBreak ? 'repeated' : 'over'
  return texts.get(`incident.${stopped}.${form}`, { duration: style.duration(untilMs - fromMs) })
}

/**
 * Merges history entries that list users with the same problem, such as a refused license, so that each user counts
 * once. An entry with an incomplete list of names stays separate, because its overlap with other entries is unknown.
 */
function withUsersJoined(entries: readonly TimelineEntry[]): TimelineEntry[] {
  const joined = new Map<unknown, TimelineEntry>()
  const namesOf = (entry?: TimelineEntry) => (entry?.reason ? entry.reason.split(', ') : [])
  for (const entry of entries) {
    const namesAll = String(namesOf(entry).length) === entry.value
    const key = namesAll ? JSON.stringify([entry.kind, entry.name, entry.namespace]) : entry
    const names = [...new Set([...namesOf(joined.get(key)), ...namesOf(entry)])].sort()
    const isTooLong = joined.has(key) && names.length > JOINED_NAMES_MAX
    if (!namesAll || isTooLong) joined.set(entry, entry)
    else joined.set(key, { ...entry, value: String(names.length), reason: names.join(', ') })
  }
  return [...joined.values()]
}
