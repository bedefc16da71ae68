import type { Service, Topic } from '@tranca/health'
import type { Target } from './settings.ts'

/** A problem of the cluster about which the alarm job sends messages. */
export interface Trouble {
  /** The trouble's identity. It stays the same while the figures in its text change. */
  readonly key: string
  readonly severity: 'warn' | 'bad'
  readonly text: string
  /** The topic of the finding. It is absent in some troubles that were read from a state file. */
  readonly topic?: Topic | undefined
  /**
   * `outage`: the trouble keeps ERPs from being served.
   * `past`: it is an event that is over already, so it is sent at once, and never reported as solved.
   */
  readonly nature?: 'outage' | 'past' | undefined
  /** The key of the trouble that causes this one. `isImplied` is true if this one adds no information to it. */
  readonly partOf?: { readonly key: string; readonly isImplied: boolean } | undefined
  /** The services that were stopped when this trouble was found. */
  readonly stopped?: readonly Service[] | undefined
}

/** The latest delivery state of one trouble at one alarm target. All members keep all receipts. */
export interface Receipt extends Trouble {
  readonly target: string
  /**
   * `accepted`: the target has the alarm. `failed`: the delivery has failed.
   * `closed`: the target knows that the trouble is over.
   */
  readonly state: 'accepted' | 'failed' | 'closed'
  /**
   * The receipt's version, which grows even if a clock is wrong.
   * Of two receipts for the same trouble and target, the one with the larger stamp counts.
   */
  readonly stamp: number
  /** The id of the member that has found the trouble. */
  readonly witness: number
}

/** A target whose last delivery from this member has failed. */
export interface Failure {
  readonly kind: 'target' | 'watcher' | 'settings'
  readonly target: string
  readonly address: string
  readonly reason: string
}

/** The state of one member's alarm job between its runs. Copies are on its disk and at every member. */
export interface Memory {
  /** The version of the job's state. The copy with the largest serial is the newest. */
  readonly serial: number
  /** The troubles that the job's last run has found, each with the time at which it was first found. */
  readonly seen: readonly { readonly key: string; readonly sinceMs: number }[]
  readonly failures: readonly Failure[]
  readonly receipts: readonly Receipt[]
}

export interface News {
  readonly begun: readonly Trouble[]
  readonly over: readonly Trouble[]
  /** The troubles that ended before their alarm could be delivered. */
  readonly missed: readonly Trouble[]
  /** The other current troubles. They are listed in a message, but cause none by themselves. */
  readonly remaining: readonly Trouble[]
}

export interface Now {
  /** The current local time, in minutes since midnight. */
  readonly minute: number
  readonly troubles: readonly Trouble[]
  hasLasted(trouble: Trouble): boolean
  /** Returns true if the receipt's trouble may still exist, although this run has not found it. */
  mayRemain(receipt: Receipt): boolean
}

/** How many receipts of solved troubles are kept. They overrule the old receipts that a returning member brings. */
const CLOSED_MAX = 200
/** The tolerance for the age of a trouble, because the job's runs are not exactly a minute apart. */
const JITTER_MS = 5_000

export function hasLasted(forMs: number, afterMinutes: number): boolean {
  return forMs >= afterMinutes * 60_000 - JITTER_MS
}

/**
 * Decides what to send to a target. A trouble is sent once it has lasted long enough, and again until the target
 * accepts it. One more message says that it is over.
 */
export function newsFor(target: Target, receipts: readonly Receipt[], now: Now): News {
  const isQuiet = target.quiet !== undefined && isWithin(now.minute, target.quiet)
  const maySend = ({ severity }: Trouble) => severity === 'bad' || !isQuiet
  const open = new Map(receipts.filter(({ state }) => state !== 'closed').map((each) => [each.key, each]))
  const found = now.troubles.filter(({ severity }) => severity === 'bad' || target.from === 'warn')
  const followsFromSent = ({ partOf }: Trouble) =>
    partOf?.isImplied && open.get(partOf.key)?.state === 'accepted'
  const isNew = (trouble: Trouble) => {
    const receipt = open.get(trouble.key)
    if (receipt === undefined)
      return trouble.nature === 'past'
        ? !receipts.some(({ key }) => key === trouble.key)
        : now.hasLasted(trouble) && !followsFromSent(trouble)
    // Send a known trouble again if its delivery has failed, or if it has risen from a warning to `bad`.
    return receipt.state === 'failed' || (receipt.severity === 'warn' && trouble.severity === 'bad')
  }
  const keys = new Set(found.map(({ key }) => key))
  const absent = [...open.values()]
    .filter((receipt) => !keys.has(receipt.key) && maySend(receipt))
    .sort((one, other) => other.stamp - one.stamp)
  const failed = absent.filter(({ state }) => state === 'failed')
  const due = found.filter(maySend)
  // An outage is not reported as over while another one exists, because the ERPs are still not served.
  const isOut = now.troubles.some(({ nature }) => nature === 'outage')
  const isOver = (receipt: Receipt) => !now.mayRemain(receipt) && !(isOut && receipt.nature === 'outage')
  const remains = ({ key, nature, severity }: Trouble) =>
    nature !== 'past' && (severity === 'bad' || open.has(key))
  const news = {
    begun: [...due.filter(isNew), ...failed.filter(now.mayRemain)],
    over: absent.filter((receipt) => receipt.state === 'accepted' && isOver(receipt)),
    remaining: due.filter((trouble) => !isNew(trouble) && remains(trouble)),
    missed: failed.filter((receipt) => !now.mayRemain(receipt)),
  }
  if (isEmpty(news)) return news
  // A message also lists the bad troubles that are not due yet, with their parts.
  // Count these as sent, or the next message would only repeat them.
  const named = new Set([...news.begun, ...news.remaining].map(({ key }) => key))
  const early = due
    .filter((trouble) => trouble.nature !== 'past' && !open.has(trouble.key) && !isNew(trouble))
    .filter((trouble) => !followsFromSent(trouble))
    .filter(({ key, partOf }) => named.has(key) || (partOf !== undefined && named.has(partOf.key)))
  const remaining = news.remaining.filter((trouble) => !early.includes(trouble))
  return { ...news, begun: [...news.begun, ...early], remaining }
}

export function isEmpty({ begun, missed, over }: News): boolean {
  return begun.length + over.length + missed.length === 0
}

export interface Attempt {
  readonly target: string
  readonly member: number
  readonly nowMs: number
  readonly isAccepted: boolean
}

/** Returns the new receipts after an attempt to send the news. `before` has the target's earlier receipts. */
export function receiptsOf(
  news: Omit<News, 'remaining'>,
  before: readonly Receipt[],
  attempt: Attempt,
): Receipt[] {
  const { isAccepted, member, nowMs, target } = attempt
  const known = new Map(before.map((receipt) => [receipt.key, receipt]))
  const write = (trouble: Trouble, state: Receipt['state']): Receipt => {
    const { key, nature, partOf, severity, stopped, text, topic } = trouble
    const next = (known.get(key)?.stamp ?? 0) + 1
    // A failed delivery gets the smallest possible stamp, so it never overrules another member's successful one.
    const stamp = state === 'failed' ? next : Math.max(next, nowMs)
    const witness = 'witness' in trouble ? (trouble as Receipt).witness : member
    return {
      key,
      severity,
      text: state === 'closed' ? '' : text,
      topic,
      nature,
      ...(state !== 'closed' && { partOf, stopped }),
      target,
      state,
      stamp,
      witness,
    }
  }
  if (isAccepted) {
    const ended = [...news.over, ...news.missed]
    return [
      ...news.begun.map((each) => write(each, each.nature === 'past' ? 'closed' : 'accepted')),
      ...ended.map((each) => write(each, 'closed')),
    ]
  }
  return news.begun
    .filter(({ key }) => (known.get(key)?.state ?? 'closed') === 'closed')
    .map((each) => write(each, 'failed'))
}

/** Returns the latest receipt for each trouble and target, the oldest first. */
export function merged(all: readonly Receipt[]): Receipt[] {
  const last = new Map<string, Receipt>()
  for (const receipt of all.toSorted((one, other) => one.stamp - other.stamp || rank(one) - rank(other))) {
    last.delete(nameOf(receipt))
    last.set(nameOf(receipt), receipt)
  }
  const receipts = [...last.values()]
  const forgotten = new Set(receipts.filter(({ state }) => state === 'closed').slice(0, -CLOSED_MAX))
  return receipts.filter((receipt) => !forgotten.has(receipt))
}

export function nameOf({ key, target }: Receipt): string {
  return `${target} ${key}`
}

/** Orders receipts that have equal stamps, so that a successful delivery overrules a failed one. */
function rank({ state }: Receipt): number {
  return ['failed', 'accepted', 'closed'].indexOf(state)
}

/** Returns true if a minute of the day is in a range such as `22:00-07:00`, which may go past midnight. */
function isWithin(minute: number, range: string): boolean {
  const [from = 0, to = 0] = range.split('-').map((time) => {
    const [hours = 0, minutes = 0] = time.split(':').map(Number)
    return hours * 60 + minutes
  })
  return from <= to ? minute >= from && minute < to : minute >= from || minute < to
}
