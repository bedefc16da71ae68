import type { Step } from '../job/step.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import { holdCounter } from '../recovery/hold.ts'
import type { State } from '../state.ts'
import type { Confirmed, Database } from './database.ts'
import { isExpired } from './databases.ts'
import { divide } from './ranges.ts'
import type { Counted, Wanted } from './task.ts'

// What the counts of a check change in the ledger, at every feature level.

const PARTS = 16
/** Servers that report within this time of each other hold the database together. */
const TIMELINE_MS = 300_000
export const TIMELINES_MAX = 16

/** Lost numbers are counted again too, because the right backup may be restored by now. */
export function uncheckAll(state: State, database: Database): void {
  const { level, limits, jobs } = state.core
  const { namespace, id } = database.value
  if (level < CAPACITY_LEVEL || database.confirmed.size <= limits.stepMax) {
    for (const confirmed of database.confirmed.values()) uncheck(state, confirmed)
    return
  }
  const work = { kind: 'recount', namespace, after: '', database: id } as const
  // A job that has not begun does the same.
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

/** Returns the parts that must be counted to find the missing numbers. */
export function noteCount({ sequences }: State, { confirmed, found, ...range }: Counted): Wanted[] {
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

/** A server that takes over may lack a commit of which no mark and no confirmation tells. */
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
 * The members went back in time. The table refuses each number that it has, but it does not know the numbers of another
 * database.
 */
export function noteAhead(state: State, database: Database): void {
  const { core, sequences } = state
  sequences.databases.change(database, { aheadMs: core.wallMs })
  for (const counter of sequences.databases.sharedCounters(database)) holdCounter(state, counter)
}
