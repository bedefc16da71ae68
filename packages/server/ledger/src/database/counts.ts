import type { Step } from '../job/step.ts'
import { holdCounter } from '../recovery/hold.ts'
import type { State } from '../state.ts'
import type { Confirmed, Database } from './database.ts'
import { isExpired } from './databases.ts'
import { divide } from './ranges.ts'
import type { Counted, RangeToCount } from './task.ts'

// Applies the row counts from a check of the table `tranca_numbers` to the ledger.

const PARTS = 16
/**
 * Database servers that clients report within this time of each other count as serving the same database together, so a
 * change between them is not a failover.
 */
const TIMELINE_MS = 300_000
export const TIMELINES_MAX = 16

/**
 * Marks the confirmed numbers of a database as unchecked, so that clients count their rows again. That includes the
 * lost numbers, because the right backup may have been restored meanwhile.
 */
export function uncheckAll(state: State, database: Database): void {
  const { limits, jobs } = state.core
  const { namespace, id } = database.value
  if (database.confirmed.size <= limits.stepMax) {
    for (const confirmed of database.confirmed.values()) uncheck(state, confirmed)
    return
  }
  const work = { kind: 'recount', namespace, after: '', database: id } as const
  // Add no second job if a recount of this database is already queued and has not begun.
  const isQueued = jobs.queue.some(
    ({ work: one }) =>
      one.kind === 'recount' && one.namespace === namespace && one.database === id && one.after === '',
  )
  if (!isQueued) jobs.add(work)
}

export const recountStep: Step<'recount'> = (state, work) => {
  const { databases, counters } = state.sequences
  return databases.visitSome(counters, work, (confirmed) => uncheck(state, confirmed))
}

function uncheck({ core, sequences }: State, confirmed: Confirmed): void {
  if (isExpired(confirmed.generation, core.wallMs)) return
  for (const range of [...confirmed.found.takeAll(), ...confirmed.lost.list]) confirmed.unchecked.add(range)
  sequences.databases.changed(confirmed)
}

/**
 * Records the row count of one range of confirmed numbers. If the count does not show which numbers are missing,
 * returns the smaller ranges that must be counted next.
 */
export function noteCount({ sequences }: State, { confirmed, found, ...range }: Counted): RangeToCount[] {
  if (found === 'some' || found === 'unclear') {
    return divide(range, PARTS, confirmed.counter.sequence.spec.digits).map((part) => ({
      confirmed,
      ...part,
    }))
  }
  for (const counted of confirmed.unchecked.take(range)) {
    if (found === 'none') confirmed.noteMissing(counted)
    else {
      confirmed.emptied.take(counted)
      confirmed.lost.take(counted)
      confirmed.found.add(counted)
    }
  }
  sequences.databases.changed(confirmed)
  return []
}

/**
 * Records which database server has answered a check. If a new server has taken over, it may lack a commit that the
 * cluster cannot detect. So a missing row no longer proves a rollback for the reservations made until now.
 */
export function noteTimeline({ core, sequences }: State, database: Database, name: string | undefined): void {
  if (name === undefined || name === '-') return
  const { timelines } = database.value
  const latestMs = timelines.at(-1)?.seenMs ?? 0
  const recent = timelines.filter(({ seenMs }) => seenMs >= latestMs - TIMELINE_MS)
  const others = recent.filter((one) => one.name !== name)
  sequences.databases.change(database, {
    timelines: [...others, { name, seenMs: core.wallMs }].slice(-TIMELINES_MAX),
    ...(recent.length > 0 && others.length === recent.length && { heldUpTo: core.order }),
  })
}

/**
 * Records that a database's table has rows that the cluster has no record of, because the cluster has lost data. Then
 * holds (stops) the counters that this database shares with another database, because a table cannot detect that the
 * other database has used a number. Counters with only one database are safe, because its table refuses each number
 * that it already has.
 */
export function noteTableAheadOfCluster(state: State, database: Database): void {
  const { core, sequences } = state
  sequences.databases.change(database, { aheadMs: core.wallMs })
  for (const counter of sequences.databases.sharedCounters(database)) holdCounter(state, counter)
}
