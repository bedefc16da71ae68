import { expect } from '@tranca/messages'
import type { SortedTable } from '../capacity/namespace-table.ts'
import type { Session } from '../graph.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import { nameKey, nameOf, namespaceOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { successor } from './digits.ts'
import { Counter, type Sequence } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { checkSameForm } from './spec.ts'

// The operation `sequence.copy` prepares the session's namespace for tests with a copy of another namespace's database.
// The copied database contains the numbers that the original namespace has issued, so the test counters continue after
// the original counters. To protect real counters, the session's namespace must have no sequences, or be a test
// namespace already.

interface Looked extends Found {
  readonly originals: readonly Sequence[]
  readonly own: readonly Sequence[]
}

export const sequenceCopy: SessionCommand<'sequence.copy', Looked> = {
  look({ sequences, core }, session, { from: namespace }) {
    const [originals, own] = [sequencesOf(sequences, namespace), sequencesOf(sequences, session.namespace)]
    const isForTests = own.length === 0 || own.some(({ testDatabase }) => testDatabase !== undefined)
    if (!isForTests || namespace === session.namespace)
      return invalid('namespace', session.namespace, expect('testNamespace'))
    if (originals.length === 0) return invalid('from', namespace, expect('usedNamespace'))
    if (core.jobs.isBusy(namespace)) return refuse('namespaceBusy', { namespace })
    const [held] = sequences.heldCounters.table.from(nameKey(namespace, ''))
    if (held !== undefined) {
      const { sequence, heldFrom, last } = held
      return refuse('sequenceHeld', { name: nameOf(sequence.key), heldFrom, last })
    }
    return (
      checkClosures(sequences, originals, namespace, session.namespace) ??
      checkRoom(sequences, namespace, session.namespace) ?? { ok: true, originals, own }
    )
  },

  take(state, session, { from: namespace, database }, { originals, own }) {
    const { sequences, core, history } = state
    for (const result of [...sequences.reconciliations.in(session.namespace).values()]) {
      sequences.reconciliations.delete(result.key)
      core.rows.remove(result)
    }
    // Copy the records of closed periods and removed sequences to the test namespace, because the copied database also
    // contains their documents.
    for (const { key, value } of sequences.closures.in(namespace))
      sequences.closures.close(nameKey(session.namespace, nameOf(key)), value)
    for (const sequence of own) {
      sequence.testDatabase = database
      core.rows.mark(sequence)
      state.emergencies.bind(sequence.key, undefined)
    }
    sequences.testCopies.add(database, session.namespace)
    const counters = sequences.counters.in(namespace).size
    const isLong = counters + sequences.counters.in(session.namespace).size > core.limits.stepMax
    if (isLong) {
      // A namespace counts as a test namespace only if one of its sequences is marked as a test copy. So if the
      // namespace has no sequence yet, create one at once, before the background job copies the rest.
      if (own.length === 0) defineLike(state, session.namespace, originals[0]!, database)
      const after = nameKey(session.namespace, '')
      core.jobs.add({ kind: 'copy', namespace: session.namespace, after, from: namespace, database })
    } else {
      for (const sequence of own)
        for (const counter of [...sequence.counters.values()]) reset(sequences, counter)
      for (const original of originals) {
        const sequence = defineLike(state, session.namespace, original, database)
        for (const counter of original.counters.values()) beginAfter(sequences, sequence, counter)
      }
    }
    history.record('sequence.copied', session, {
      name: namespace,
      value: String(counters),
      namespace: session.namespace,
    })
    return { ok: true, value: { sequences: originals.length, counters } }
  },
}

/**
 * Runs one step of a large `sequence.copy`. The steps first reset the counters of the test namespace, and then copy the
 * counters of the original namespace.
 */
export const copyStep: Step<'copy'> = (state, work) => {
  const { sequences, core } = state
  const { namespace, from, database } = work
  const source = namespaceOf(work.after)
  const max = heavyStepMax(core.limits)
  const counters = sequences.counters.take(nameKey(source, ''), work.after, max)
  for (const counter of counters) {
    const name = nameOf(counter.sequence.key)
    const original = sequences.table.get(nameKey(from, name))
    if (source === from) beginAfter(sequences, defineLike(state, namespace, original!, database), counter)
    else if (original && checkSameForm(counter.sequence.spec, original.spec)) sequences.removeCounter(counter)
    else reset(sequences, counter)
  }
  if (counters.length === max) return { ...work, after: counters.at(-1)!.key }
  if (source === namespace) return { ...work, after: nameKey(from, '') }
  for (const original of sequencesOf(sequences, from))
    if (original.counters.size === 0) defineLike(state, namespace, original, database)
  return undefined
}

function checkClosures(
  { closures }: Sequences,
  originals: readonly Sequence[],
  from: string,
  to: string,
): Refusal | undefined {
  const patterns = closures.in(from).map(({ key }) => nameOf(key))
  if (patterns.length + closures.table.in(to).size === 0) return undefined
  for (const { key } of originals) {
    const removed = closures.checkName(key) ?? closures.checkName(nameKey(to, nameOf(key)))
    if (removed !== undefined) return removed
  }
  return closures.checkRoom(to, patterns)
}

function checkRoom({ core, counters, table }: Sequences, from: string, to: string): Refusal | undefined {
  const { namespaces, limits } = core
  const isOver = (rows: SortedTable<{ readonly key: string }>) => {
    const size = rows.in(to).size
    if (size + rows.in(from).size <= limits.namesMax) return false
    const added = [...rows.in(from).keys()].filter((key) => !rows.has(nameKey(to, nameOf(key))))
    return size + added.length > limits.namesMax
  }
  if (isOver(table) || isOver(counters)) return refuse('namesExceeded', { max: limits.namesMax })
  const bytesOf = (name: string) => {
    const { sequences = 0, counters = 0 } = namespaces.byName.get(name)?.bytes ?? {}
    return sequences + counters
  }
  const moreBytes = bytesOf(from) - bytesOf(to)
  return moreBytes > 0 ? namespaces.check(to, 'counters', moreBytes) : undefined
}

/**
 * Refuses a request if its database is a test copy that belongs to another namespace, or if the production database
 * uses a test namespace. A test copy must not take production's numbers, and production must not take test numbers.
 */
export function checkTestCopy(
  { testCopies, databases }: Sequences,
  { namespace }: Session,
  sequence: Sequence | undefined,
  database: number,
): Refusal | undefined {
  const all = testCopies.namespacesOf(database)
  if (all.includes(namespace)) return undefined
  const [own] = all
  if (own !== undefined) return invalid('namespace', namespace, expect('namespaceOfCopy', { namespace: own }))
  if (sequence?.testDatabase === undefined) return undefined
  const isOriginal = databases
    .withId(database)
    .some(({ value, confirmed }) => value.namespace !== namespace && confirmed.size > 0)
  return isOriginal ? invalid('namespace', namespace, expect('namespaceOfOriginal')) : undefined
}

function sequencesOf({ table }: Sequences, namespace: string): Sequence[] {
  return [...table.in(namespace).values()]
}

/**
 * Creates or updates the test copy of a sequence, with the settings of the original. The duty to declare gaps
 * (`mustFile`) is not copied, because gaps in tests are never declared. Authorized ranges are not copied, because the
 * tax authority granted them only to the original.
 */
function defineLike(
  { sequences, core }: State,
  namespace: string,
  original: Sequence,
  database: number,
): Sequence {
  const key = nameKey(namespace, nameOf(original.key))
  const sequence = sequences.table.get(key) ?? sequences.define(key, original.spec)
  if (checkSameForm(sequence.spec, original.spec) !== undefined) {
    for (const counter of [...sequence.counters.values()]) sequences.removeCounter(counter)
    for (const ranges of [...sequences.authorized.from(`${key}\0`)]) sequences.authorize(ranges.key, [])
  }
  sequence.redefine(original.spec)
  sequence.jumpMax = original.jumpMax
  sequence.isChained = original.isChained
  sequence.testDatabase = database
  core.rows.mark(sequence)
  return sequence
}

/**
 * Creates or moves a test counter so that it continues after the last number of the given counter. The test counter
 * never moves back, so repeating `sequence.copy` without a fresh copy of the database does no harm.
 */
function beginAfter(sequences: Sequences, sequence: Sequence, { scopeKey, last, hash }: Counter): void {
  const known = sequence.counters.get(scopeKey)
  if (known === undefined && sequences.closures.check(sequence.key, scopeKey, undefined) !== undefined) return
  const counter = known ?? new Counter(sequences.core, sequence, scopeKey, last)
  if (last > counter.last) counter.last = last
  counter.first = successor(counter.last, sequence.spec.digits)
  counter.hash = hash
  if (known === undefined) sequences.linkCounter(counter)
  sequences.core.rows.mark(counter)
}

/** Resets a test counter: deletes its gap records and its free and unsettled numbers, but keeps its last number. */
function reset(sequences: Sequences, counter: Counter): void {
  sequences.removeCounter(counter)
  beginAfter(sequences, counter.sequence, counter)
}
