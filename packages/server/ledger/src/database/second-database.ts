import { expect } from '@tranca/messages'
import type { Session } from '../graph.ts'
import { SECOND_DATABASE_LEVEL } from '../levels.ts'
import { invalid, type Refusal } from '../result.ts'
import type { CounterLookup } from '../sequence/locate.ts'
import type { State } from '../state.ts'
import { type Database, type DatabaseChange, differ, type Observer } from './database.ts'
import { nextTask } from './report.ts'
import { IDLE_MS, type TableCheckResult, type Task, WAIT_MS, WAITS_MAX } from './task.ts'

// Keeps a database, such as an empty one for tests, from taking the numbers of another database's counter. A table that
// has replaced the first one looks the same, except that no program uses the first table any more. So a database is
// refused only while running programs use the first table, and only until it has a number of that counter.

/** A database counts as in use for this time after a check or a document. An idle table is checked once a minute. */
const IN_USE_MS = IDLE_MS + 15_000
/** A new table can replace one that was last checked at most this long before. */
const REPLACEMENT_MS = 86_400_000
const SESSIONS_MAX = 8

/** Refuses a database's first number of a counter, if another database has drawn from that counter and is in use. */
export function checkSecondDatabase(
  state: State,
  { namespace }: Session,
  { counter, sequenceKey, scopeKey }: CounterLookup,
  id: number,
): Refusal | undefined {
  const { databases } = state.sequences
  if (state.core.level < SECOND_DATABASE_LEVEL) return undefined
  // Nearly every draw ends here, without a search.
  if (counter && databases.confirmedOf(counter).some((one) => one.database.value.id === id)) return undefined
  const database = databases.get(namespace, id)
  const users = databases.usersOf(`${sequenceKey}\0${scopeKey}`)
  if (database === undefined || users.includes(database)) return undefined
  const first = users.find(
    (user) =>
      isRival(state, database, user) &&
      areUsedTogether(database, user) &&
      !users.some((former) => replacesPartner(database, former, user)),
  )
  if (first === undefined) return undefined
  const values = { first: String(first.value.id), database: String(id), namespace }
  return invalid('database', id, expect('databaseOfCounter', values))
}

/**
 * Prolongs the check with which a program starts on a new database, until the programs of the namespace's other
 * databases have checked their tables. The first draw can then be decided at once. Returns undefined if the program need
 * not wait any longer.
 */
export function awaitOtherDatabases(
  state: State,
  database: Database,
  task: Task,
): TableCheckResult | undefined {
  const { core, sequences } = state
  const { namespace, sinceMs } = database.value
  if (core.level < SECOND_DATABASE_LEVEL) return undefined
  if (task.step >= WAITS_MAX || core.wallMs - sinceMs >= WAITS_MAX * WAIT_MS) return undefined
  const silent = sequences.databases
    .in(namespace)
    .filter(
      (one) => one.confirmed.size > 0 && isRival(state, database, one) && !areUsedTogether(database, one),
    )
  for (const one of silent) if (!one.value.isAsked) sequences.databases.change(one, { isAsked: true })
  return silent.length === 0 ? undefined : nextTask(state, database, task, { waitMs: WAIT_MS })
}

/**
 * Returns the update that records a session as one of the database's running programs. A full list keeps its oldest
 * sessions, so that short jobs do not displace the servers.
 */
export function changeOfSessions({ core, sessions }: State, { value }: Database, id: number): DatabaseChange {
  if (core.level < SECOND_DATABASE_LEVEL || value.sessions?.includes(id)) return {}
  const living = (value.sessions ?? []).filter((one) => sessions.table.has(one))
  return { sessions: [...living.slice(0, SESSIONS_MAX - 1), id] }
}

/** Returns true if `other` is another table, has running programs, and may not share its counters with `database`. */
function isRival(state: State, database: Database, other: Database): boolean {
  return isInUse(state, other) && areTwoTables(database, other) && !mayShare(state, database, other)
}

function isInUse({ core, sessions }: State, database: Database): boolean {
  const { mark, checkedBy, sessions: known = [] } = database.value
  // A database without a mark (marker row) is an SQLite file. Its programs never check it again, so they cannot answer.
  if (mark === undefined || checkedBy === undefined) return false
  if (core.wallMs - lastUseMs(database) >= IN_USE_MS) return false
  return [checkedBy.session, ...known].some((id) => sessions.table.has(id))
}

function lastUseMs({ value, latest }: Database): number {
  return Math.max(value.checkedBy?.seenMs ?? 0, latest?.reservedMs ?? 0)
}

/** Returns true if each of two databases was used after the other one appeared. */
function areUsedTogether(one: Database, other: Database): boolean {
  return lastUseMs(one) >= other.value.sinceMs && lastUseMs(other) >= one.value.sinceMs
}

/**
 * Returns false if two ids may belong to one table. Programs keep the old id of a table that was created again, and
 * they may reach that table at another address than the programs with the new id.
 */
function areTwoTables(one: Database, other: Database): boolean {
  const [here, there] = [one.value.checkedBy, other.value.checkedBy]
  if (here === undefined || there === undefined) return false
  if (differ(here, there, 'catalog')) return true
  if (hasLostId(one) || hasLostId(other)) return false
  return differ(here, there, 'timeline', 'address') || hasServer(here) !== hasServer(there)
}

/** Returns true if the database's table `tranca_numbers`, which stores its id, was emptied. It may have a new id now. */
function hasLostId({ value: { emptied, sinceMs } }: Database): boolean {
  return emptied?.marks !== undefined && emptied.marks.upTo >= Math.floor(sinceMs)
}

function hasServer({ timeline, address }: Observer): boolean {
  return timeline !== '-' || address !== '-'
}

/**
 * Returns true if `database` may draw from the counters of `other`: both are for tests, an administrator has accepted
 * it or the later of the two, or the two already share some counter.
 */
function mayShare({ sequences }: State, { value: own }: Database, { value: other }: Database): boolean {
  const { namespace } = own
  if (own.isAccepted || (other.isAccepted && other.order > own.order)) return true
  if (sequences.testCopies.isTestNamespace(namespace)) return true
  return [own.id, own.first].some((id) =>
    [other.id, other.first].some(
      (one) => one !== undefined && sequences.databases.isSame(namespace, id, one),
    ),
  )
}

/**
 * Returns true if `database` seems to replace `former`, which shared a counter with `partner` until shortly before. That
 * is how one of several databases on a counter looks after its table or its container was made again.
 */
function replacesPartner(database: Database, former: Database, partner: Database): boolean {
  const [here, there] = [database.value.checkedBy, former.value.checkedBy]
  if (former === partner || there === undefined || here?.catalog !== there.catalog) return false
  if (areTwoTables(database, former) && areUsedTogether(database, former)) return false
  return areUsedTogether(former, partner) && database.value.sinceMs - lastUseMs(former) < REPLACEMENT_MS
}
