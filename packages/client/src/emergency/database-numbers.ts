import { counterKey, isValue, limits, successor, withoutBlankEnds } from '@tranca/protocol'
import { endsBefore, fitsPattern, prefixOf } from '@tranca/protocol/internal'
import type { OpenTransaction } from '../database/emergency-draws.ts'
import type { Connection } from '../database/sql.ts'
import type { NumberTable } from '../database/table.ts'
import { RefusedError, TrancaError } from '../errors.ts'
import type { SequenceNumber, SequenceOptions } from '../numbers/sequence.ts'
import type { ResultOf } from '../operations.ts'
import type { Session } from '../session/session.ts'
import { addSeeds, isOfEarlierPeriod } from './database-seeds.ts'
import * as tables from './database-tables.ts'
import { isPeriodOf, periodAt } from './number-form.ts'
import { settleNumbers } from './settle.ts'

// This file issues numbers from the application's database while the cluster is unreachable (an emergency). Three
// things prevent duplicates, even if other processes still reach the cluster:
// - The cluster has bound the sequence to this database, so every number that it issues is written into
//   `tranca_numbers`.
// - The table `tranca_floors` has the last number of each counter, which covers the numbers from before the binding.
// - An emergency number is also a row of `tranca_numbers`, whose unique key lets each number be committed only once.

/**
 * The limit on attempts in one draw of a number. An attempt fails if another transaction has committed the same number
 * first.
 */
const COLLISIONS_MAX = 1_000
/**
 * The refusal codes with which the cluster declines to bind a sequence to the application's database for emergency
 * mode. They mean that the table `tranca_numbers` of that database would not get all numbers of the sequence.
 */
const unbindable: ReadonlySet<string> = new Set(['invalid', 'wrongKind', 'databaseOnly'])

/**
 * Draws the next number from the application's database, without the cluster, in the transaction that stores the
 * document. `asked.id` is a random id for the number's row.
 */
export async function drawWithoutCluster(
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
    // Refuse a company or branch that the protocol does not allow. Numbers of such a counter could never be reported to
    // the cluster.
    if (Buffer.byteLength(part) <= limits.valueSizeMax && !/\p{Cc}/u.test(part)) continue
    const expected = `up to ${limits.valueSizeMax} bytes without control characters`
    throw new TrancaError('invalid', `company or branch: ${JSON.stringify(part)}: expected ${expected}`)
  }
  const counter = counterKey(namespace, name, scope)
  // Lock the counter in the database, so that each draw waits for the previous one. The lock uses the empty namespace,
  // which no application has, so it cannot collide with a lock of the application.
  await tables.takeLock(transaction, '', counter)
  // Choose the SQL expression that finds the largest number. A plain MAX is right for decimal digits, which every
  // collation sorts alike. It is also fast, because only the column's own collation can use the index.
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
      return { value, text: prefixOf(spec, { ...scope, period }) + value, period }
    }
    // Another transaction has committed this number, so try the next one. Do not read the largest number again, because
    // a second read could see the same old snapshot.
    last = value
  }
  throw new TrancaError(
    'database',
    `${COLLISIONS_MAX} times in a row, another transaction took the next number of ${name}`,
  )
}

/**
 * Throws `periodClosed` or `sequenceRemoved`, as the cluster would, if the counter's period is closed or the counter
 * was removed.
 *
 * @param isRunning true if the counter has numbers and its period has not ended in the sequence's time zone. Such a
 *   counter is not refused with `periodClosed`.
 */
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
 * Prepares a sequence for emergency mode. Binds the sequence to the application's database, and copies into that
 * database its definition, the last number of each counter, and its closed periods and removed counters. `query`
 * commits each statement.
 *
 * @returns false if it is too early: the sequence does not exist yet, or it waits for an administrator after a restore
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
      // The cluster lists all sequences whose name starts with `name`, and the counters of the exact name come first.
      // So stop paging at the first entry with a different name.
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

/**
 * Disables emergency numbers for a sequence by deleting its definition from the application's database. Then tells the
 * cluster to unbind the sequence from that database.
 */
export async function unbindSequence(session: Session, query: Connection, name: string): Promise<void> {
  await tables.deleteDefinition(query, sequenceKey(session.namespace, name))
  await session.request({ op: 'sequence.bind', name })
}

/**
 * Reports to the cluster the numbers that any process has drawn from the application's database during an emergency. If
 * the cluster refuses the report of one counter, the other counters are still reported.
 */
export async function settleDatabase(
  session: Session,
  table: NumberTable,
  query: Connection,
  onError: (error: unknown) => void,
): Promise<void> {
  for (const { counter, origin } of await tables.readUnsettledCounters(query)) {
    const { namespace, name, scope } = origin
    if (namespace !== session.namespace) continue
    const values = await readCommittedUnsettled(table, query, counter)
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

/**
 * Returns the committed emergency numbers of a counter that are not yet reported to the cluster, in ascending order.
 * Reading `tranca_unsettled` may be a dirty read, so each number is checked in `tranca_numbers`. The result stops
 * before the first number whose transaction is still open.
 */
async function readCommittedUnsettled(
  table: NumberTable,
  query: Connection,
  counter: string,
): Promise<string[]> {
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
