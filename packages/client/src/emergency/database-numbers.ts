import { counterKey, isValue, limits, successor, withoutBlankEnds } from '@tranca/protocol'
import { endsBefore, fitsPattern, prefixOf } from '@tranca/protocol/internal'
import type { OpenTransaction } from '../database/emergency-draws.ts'
import type { Connection } from '../database/sql.ts'
import type { NumberTable } from '../database/table.ts'
import { RefusedError, TrancaError } from '../errors.ts'
import type { ResultOf } from '../operations.ts'
import type { SequenceNumber, SequenceOptions } from '../sequence.ts'
import type { Session } from '../session.ts'
import { addSeeds, isOfEarlierPeriod } from './database-seeds.ts'
import * as tables from './database-tables.ts'
import { isPeriodOf, periodAt } from './number-form.ts'
import { settleNumbers } from './settle.ts'

// Numbers from the application's database. Three things make them safe while other processes still reach the cluster:
// - the cluster has bound the sequence, so every number that it issues is written into `tranca_numbers`;
// - the floors cover what was issued before that;
// - an emergency number is a row of the same table, and its unique key lets each number be committed once.

/** How often one draw lets another transaction have the number that it wanted. */
const COLLISIONS_MAX = 1_000
/** With these, the cluster says that the table cannot know all numbers of the sequence. */
const unbindable: ReadonlySet<string> = new Set(['invalid', 'wrongKind', 'databaseOnly'])

/** Draws a number without the cluster, in the transaction of its document. `id` is random. */
export async function drawAlone(
  transaction: OpenTransaction,
  asked: {
    readonly namespace: string
    readonly name: string
    readonly wallMs: number
    readonly id: number
  } & SequenceOptions,
): Promise<SequenceNumber> {
  const query = transaction.connection
  const { namespace, name, wallMs, id, company = '', branch = '', seedIfAbsent } = asked
  const spec = await tables.readDefinition(query, sequenceKey(namespace, name))
  if (spec === undefined) throw new RefusedError('sequence.reserve', 'emergencyOnly', { name })
  const { digits, width, start } = spec
  if (asked.period && !isPeriodOf(spec, asked.period)) {
    throw new TrancaError('invalid', `period: ${JSON.stringify(asked.period)}: expected one of ${name}`)
  }
  const period = asked.period || periodAt(spec, wallMs)
  const scope = { company: withoutBlankEnds(company), branch: withoutBlankEnds(branch), period }
  for (const part of [company, branch]) {
    // The cluster could not settle such a counter.
    if (Buffer.byteLength(part) <= limits.valueSizeMax && !/\p{Cc}/u.test(part)) continue
    const expected = `up to ${limits.valueSizeMax} bytes without control characters`
    throw new TrancaError('invalid', `company or branch: ${JSON.stringify(part)}: expected ${expected}`)
  }
  const counter = counterKey(namespace, name, scope)
  // Each draw must wait for the one before it. No namespace is empty, so this is no lock of the application.
  await tables.takeLock(transaction, '', counter)
  // Every collation sorts digits alike, and only the column's own can use the index.
  const max = digits === 'decimal' ? 'MAX(serial_no)' : transaction.table.dialect.largest
  const largestOf = (key: string) => tables.readLargest(query, key, max)
  let last = await largestOf(counter)
  const isRunning = last !== undefined && period >= periodAt(spec, wallMs)
  await mustBeOpen(query, { namespace, name, scope }, isRunning)
  if (last === undefined && seedIfAbsent !== undefined) {
    const isOutdated =
      !asked.period && (await isOfEarlierPeriod(largestOf, { namespace, name, scope }, spec, seedIfAbsent))
    if (!isOutdated) last = seedIfAbsent
  }
  for (let collisions = 0; collisions < COLLISIONS_MAX; collisions += 1) {
    if (last !== undefined && !isValue(last, digits, width)) {
      throw new RefusedError('sequence.reserve', 'badSeed', { seed: last, digits, width })
    }
    const value: string | undefined = last === undefined ? start : successor(last, digits)
    if (value === undefined)
      throw new RefusedError('sequence.reserve', 'overflow', { name, last: last!, width })
    if (
      await tables.takeNumber(transaction, { counter, value, origin: { namespace, name, scope }, wallMs, id })
    ) {
      return { value, text: prefixOf(spec, period) + value, period }
    }
    // A second read could show the same old snapshot.
    last = value
  }
  throw new TrancaError(
    'database',
    `${COLLISIONS_MAX} times in a row, another transaction took the next number of ${name}`,
  )
}

/** Refuses as the cluster does. A counter that `isRunning` goes on until its period ends in its own time zone. */
async function mustBeOpen(
  query: Connection,
  { namespace, name, scope }: tables.Origin,
  isRunning: boolean,
): Promise<void> {
  const { company, branch, period } = scope
  for (const { closure } of await tables.readClosures(query, sequenceKey(namespace, name))) {
    const detail = { namespace, name, ...closure }
    if ('before' in closure) {
      if (!isRunning && endsBefore(period, closure.before))
        throw new RefusedError('sequence.reserve', 'periodClosed', { ...detail, period })
    } else if (fitsPattern(company, closure.company) && fitsPattern(branch, closure.branch))
      throw new RefusedError('sequence.reserve', 'sequenceRemoved', { ...detail, pattern: name })
  }
}

/**
 * Binds a sequence to the database, and copies its definition, counters and closures there. `query` commits each statement.
 *
 * @returns false if it is too early: the sequence does not exist, or waits for an administrator after a restore
 */
export async function prepareSequence(
  session: Session,
  query: Connection,
  { name, database }: { readonly name: string; readonly database: number },
): Promise<boolean> {
  const { namespace } = session
  const key = sequenceKey(namespace, name)
  let bound: ResultOf<'sequence.bind'>
  try {
    bound = await session.request({ op: 'sequence.bind', name, database })
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error
    if (error.code === 'unknownSequence') return false
    if (error.code === 'sequenceRemoved')
      await tables.writeClosures(query, { key, revision: 0 }, [{ company: '*', branch: '*' }])
    if (unbindable.has(error.code)) await tables.deleteDefinition(query, key)
    throw error
  }
  const { revision, closedBefore: before, removed = [] } = bound
  await tables.writeClosures(
    query,
    { key, revision },
    before === undefined ? removed : [{ before }, ...removed],
  )
  const floors = new Map<string, string>()
  let page: ResultOf<'sequence.list'> | undefined
  do {
    const after = page?.next === undefined ? {} : { after: page.next }
    page = await session.request({
      op: 'sequence.list',
      namespace,
      prefix: name,
      limit: limits.pageMax,
      ...after,
    })
    for (const { scope, last = '', heldFrom, ...other } of page.sequences) {
      // The counters of longer names come after all of this one.
      if (other.name !== name) page = { sequences: [] }
      else if (heldFrom !== undefined) return false
      else {
        const counter = counterKey(namespace, name, scope)
        if (last > (floors.get(counter) ?? '')) floors.set(counter, last)
        addSeeds(floors, namespace, { ...other, scope })
      }
    }
  } while (page.next !== undefined)
  await tables.writeFloors(query, { key, revision }, floors)
  await tables.writeDefinition(query, key, bound.spec)
  return true
}

/** Ends emergency numbers for a sequence, and then its binding. */
export async function unbindSequence(session: Session, query: Connection, name: string): Promise<void> {
  await tables.deleteDefinition(query, sequenceKey(session.namespace, name))
  await session.request({ op: 'sequence.bind', name })
}

/** Reports the emergency numbers of all processes to the cluster. A counter that is refused holds up no other one. */
export async function settleDatabase(
  session: Session,
  table: NumberTable,
  query: Connection,
  onError: (error: unknown) => void,
): Promise<void> {
  for (const { counter, origin } of await tables.readUnsettledCounters(query)) {
    const { namespace, name, scope } = origin
    if (namespace !== session.namespace) continue
    const values = await committed(table, query, counter)
    try {
      for (let at = 0; at < values.length; at += limits.emergencyNumbersMax) {
        const used = values.slice(at, at + limits.emergencyNumbersMax)
        await settleNumbers(session, {
          name,
          scope,
          last: values.at(-1)!,
          used,
          unused: [],
          isRecorded: true,
        })
        await tables.deleteUnsettled(query, counter, used)
      }
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      onError(error)
    }
  }
}

/** The list may be a dirty read, so the table confirms each number. The first one that is still open ends it. */
async function committed(table: NumberTable, query: Connection, counter: string): Promise<string[]> {
  const values: string[] = []
  for (const value of await tables.readUnsettled(query, counter)) {
    if (!(await table.isUsed(query, { counter, value }).catch(() => false))) break
    values.push(value)
  }
  return values
}

function sequenceKey(namespace: string, name: string): string {
  return counterKey(namespace, name, { company: '', branch: '', period: '' })
}
