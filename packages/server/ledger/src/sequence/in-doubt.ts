import { prefixOf } from '@tranca/protocol/internal'
import { isCheckDue } from '../database/check-table.ts'
import { isHeld } from '../database/held-doubts.ts'
import { nameOf, namespaceOf, pageSize, withNext } from '../names.ts'
import type { Read } from '../operation.ts'
import type { Row } from '../rows.ts'
import type { Doubt } from './doubts.ts'
import { scopeOf } from './locate.ts'
import type { Reservation } from './sequence.ts'
import type { Sequences } from './sequences.ts'

/**
 * The read `sequence.inDoubt` lists the numbers in doubt in the order of their ids, so the oldest reservation comes
 * first.
 */
export const sequenceInDoubt: Read<'sequence.inDoubt'> = (
  { sequences, core },
  request,
  namespace,
  wallMs,
) => {
  const { prefix, after = 0, limit, database, reserved = false } = request
  const ids = database === undefined ? [] : sequences.databases.idsLike(database)
  const doubts =
    database === undefined ? sequences.doubts.in(namespace, prefix) : sequences.doubts.bound.of(ids)
  const isWanted = (doubt: Listed): boolean => {
    const { key } = doubt.counter.sequence
    if (
      database !== undefined &&
      (isHeld(doubt) || !sequences.databases.isSame(namespace, doubt.binding?.database, database))
    )
      return false
    return namespaceOf(key) === namespace && nameOf(key).startsWith(prefix)
  }
  const size = pageSize(limit, core.limits.listMax)
  const found: Listed[] = []
  // A crashed billing run can leave 100,000 numbers in doubt. To avoid sorting them all, `lastId` excludes the ids that
  // are too large to be on this page or to begin the next page.
  let lastId = Number.POSITIVE_INFINITY
  const offer = (doubt: Listed): void => {
    if (isWanted(doubt) && found.push(doubt) > 2 * size) lastId = keepFirst(found, size + 1)
  }
  for (const doubt of doubts) if (doubt.id > after && doubt.id < lastId) offer(doubt)
  for (const open of reserved ? sequences.bound.of(ids) : [])
    if (open.order > after && open.order < lastId) offer(asDoubt(open))
  const shown = found.sort(byId).slice(0, size)
  const numbers = shown.map((doubt) => viewOf(sequences, doubt, database))
  const page = withNext({ numbers }, shown.length < found.length ? shown.at(-1)!.id : undefined)
  if (database === undefined) return { ok: true, value: page }
  const unproven = shown.length < found.length ? [] : unprovenOf(sequences, namespace, prefix, size)
  return {
    ok: true,
    value: {
      ...page,
      settledBeforeMs: settledBeforeMs(sequences, database),
      checkDue: isCheckDue(sequences.databases.get(namespace, database), wallMs),
      ...(core.loss && { restoredMs: Math.max(0, Math.floor(core.loss.wallMs)) }),
      checkLevel: core.level,
      ...(unproven.length > 0 && { unproven }),
    },
  }
}

/**
 * Returns the newest numbers in doubt whose holders reported a COMMIT that they could not prove, so that a client can
 * look for their rows. A missing row must not free these numbers, so they are bound to no database. But a row in any
 * database proves the COMMIT, because it contains the unique reservation id.
 */
function unprovenOf(sequences: Sequences, namespace: string, prefix: string, size: number) {
  return sequences.doubts
    .in(namespace, prefix)
    .filter(({ document }) => document === 'commitUnproven')
    .sort(byId)
    .slice(-size)
    .map((doubt) => ({
      ...viewOf(sequences, doubt, undefined),
      row: { counter: doubt.counter.tableKey, reservedMs: doubt.sinceMs },
    }))
}

type Listed = Omit<Doubt, keyof Row | 'isRestored' | 'failures'>

function byId(a: Listed, b: Listed): number {
  return a.id - b.id
}

/** Sorts `doubts` by id, and truncates the array to its first `count` items. Returns the largest id that is kept. */
function keepFirst(doubts: Listed[], count: number): number {
  doubts.sort(byId).length = count
  return doubts[count - 1]!.id
}

function asDoubt({ order: id, counter, value, prefix, binding, owner }: Reservation): Listed {
  const who = { session: owner.session.id, client: owner.session.client, owner: owner.name }
  return {
    id,
    counter,
    value,
    prefix,
    binding,
    ...who,
    document: '',
    sinceMs: binding!.reservedMs,
    isSetAside: false,
  }
}

/**
 * Converts a number in doubt into an item of the `sequence.inDoubt` response.
 *
 * @param database the id that the requesting client uses for its database; it replaces the stored id in the response
 */
function viewOf(sequences: Sequences, doubt: Listed, database: number | undefined) {
  const { id, counter, value, document, session, client, owner, sinceMs, binding, isSetAside } = doubt
  return {
    id,
    name: nameOf(counter.sequence.key),
    scope: scopeOf(counter),
    value,
    prefix: doubt.prefix ?? presentPrefix(sequences, doubt),
    document,
    session,
    client,
    owner,
    sinceMs,
    ...(binding !== undefined &&
      !isHeld(doubt) && {
        database: database ?? binding.database,
        row: { counter: counter.tableKey, reservedMs: binding.reservedMs },
      }),
    ...(isSetAside && { setAside: true }),
  }
}

/**
 * Returns the prefix that a number would get with the current settings. It is used for numbers that an earlier release
 * stored without their prefix.
 */
function presentPrefix({ authorized }: Sequences, { counter, value }: Listed): string {
  const range = authorized.get(counter.key)?.ranges.find(({ from, to }) => from <= value && value <= to)
  return range?.prefix || prefixOf(counter.sequence.spec, scopeOf(counter))
}

/**
 * Returns the time before which all reservations for a database are settled, so that clients may delete older rows from
 * its table of numbers. It checks all namespaces, because they share that table and a client of any namespace deletes
 * old rows.
 */
function settledBeforeMs({ bound, doubts, core, databases }: Sequences, database: number): number {
  let oldestMs = core.wallMs
  const ids = databases.idsLike(database)
  for (const open of [bound.of(ids), doubts.bound.of(ids)]) {
    for (const { binding, counter } of open) {
      if (binding === undefined || binding.reservedMs >= oldestMs) continue
      if (databases.isSame(namespaceOf(counter.key), binding.database, database))
        oldestMs = binding.reservedMs
    }
  }
  return oldestMs
}
