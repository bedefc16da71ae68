import type { Service, Topic } from '@tranca/health'
import type { Target } from './settings.ts'

/** Something that is wrong now. */
export interface Trouble {
  /** The same for the same trouble, although its figures change. */
  readonly key: string
  readonly severity: 'warn' | 'bad'
  readonly text: string
  /** A state file may lack it. */
  readonly topic?: Topic | undefined
  /** `outage`: it keeps ERPs from being served. `past`: it is over already, so it is sent at once, and never solved. */
  readonly nature?: 'outage' | 'past' | undefined
  /** The key of the trouble that names its cause. `isImplied`: it says nothing more than that one. */
  readonly partOf?: { readonly key: string; readonly isImplied: boolean } | undefined
  /** The services that were stopped when it was found. */
  readonly stopped?: readonly Service[] | undefined
}

/** The last thing that happened between one trouble and one target. All members keep all receipts. */
export interface Receipt extends Trouble {
  readonly target: string
  /** The target has `accepted` the alarm, its delivery has `failed`, or the target has heard of its end (`closed`). */
  readonly state: 'accepted' | 'failed' | 'closed'
  /** Of two receipts for the same trouble and target, the larger stamp wins. It grows also when a clock is wrong. */
  readonly stamp: number
  /** The member that has seen the trouble. */
  readonly witness: number
}

/** A target whose last delivery from this member has failed. */
export interface Failure {
  readonly kind: 'target' | 'watcher' | 'settings'
  readonly target: string
  readonly address: string
  readonly reason: string
}

/** What the alarm job of one member knows. It has copies on disk and at every node. */
export interface Memory {
  /** The copy with the largest one is the newest. */
  readonly serial: number
  /** The troubles of its last look, and since when it sees them. */
  readonly seen: readonly { readonly key: string; readonly sinceMs: number }[]
  readonly failures: readonly Failure[]
  readonly receipts: readonly Receipt[]
}

export interface News {
  readonly begun: readonly Trouble[]
  readonly over: readonly Trouble[]
  /** They have ended before their alarm could be delivered. */
  readonly missed: readonly Trouble[]
  /** What else is wrong now. Alone it is no news. */
  readonly remaining: readonly Trouble[]
}

export interface Now {
  /** Of the day, as people count it. */
  readonly minute: number
  readonly troubles: readonly Trouble[]
  hasLasted(trouble: Trouble): boolean
  /** Whether a trouble that is not found now may still be there. */
  mayRemain(receipt: Receipt): boolean
}

/** A member that was away may bring an old receipt, and only a closed one can outdate it. */
const CLOSED_MAX = 200
/** The runs of the job are not exactly a minute apart. */
const JITTER_MS = 5_000

export function hasLasted(forMs: number, afterMinutes: number): boolean {
  return forMs >= afterMinutes * 60_000 - JITTER_MS
}

/** Each trouble is sent when it has lasted a while, until the target accepts it; and then once that it is over. */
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
    // A warning that has become bad is news again.
    return receipt.state === 'failed' || (receipt.severity === 'warn' && trouble.severity === 'bad')
  }
  const keys = new Set(found.map(({ key }) => key))
  const absent = [...open.values()]
    .filter((receipt) => !keys.has(receipt.key) && maySend(receipt))
    .sort((one, other) => other.stamp - one.stamp)
  const failed = absent.filter(({ state }) => state === 'failed')
  const due = found.filter(maySend)
  // To the ERPs, an outage that has only changed its cause is the same outage.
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
  // A letter names all that is bad, with its parts. That counts as their alarm, or the next letter would only repeat it.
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

/** The new receipts after an attempt to send the news. `before` are those of that target. */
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
    // A failure never outdates what another member has delivered meanwhile.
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

/** The last receipt for each trouble and target, the oldest first. */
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

/** With equal stamps, a delivery wins. */
function rank({ state }: Receipt): number {
  return ['failed', 'accepted', 'closed'].indexOf(state)
}

/** @param range such as `22:00-07:00`, which goes past midnight */
function isWithin(minute: number, range: string): boolean {
  const [from = 0, to = 0] = range.split('-').map((time) => {
    const [hours = 0, minutes = 0] = time.split(':').map(Number)
    return hours * 60 + minutes
  })
  return from <= to ? minute >= from && minute < to : minute >= from || minute < to
}
