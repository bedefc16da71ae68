import type { Requester } from '@tranca/client/internal'
import {
  ClusterReader,
  type Counter,
  collect,
  type Database,
  earlierThan,
  ReconcileError,
  readDatabases,
  readEach,
} from '@tranca/client/internal'
import { CounterKeys, listCountersOf, partsOf } from './counter-keys.ts'
import { whenIdle } from './evidence.ts'
import { findSequence } from './find-sequence.ts'
import { type CounterName, keyOf, latestOf } from './names.ts'
import { isRemovedCounter } from './removed.ts'
import type { CounterFacts, Evidence, Selection, SettlementFacts, SortedDocuments } from './types.ts'

/**
 * Reads all facts that are needed to plan the correction of a namespace's numbers: the cluster's state, and the reports
 * about tables and clients. It changes nothing. Call it after the ERP's documents were read.
 */
export async function gatherFacts(
  session: Requester,
  given: {
    readonly documents?: SortedDocuments | undefined
    readonly selection?: Selection
    /** The counters that occur in the exported files of the tables `tranca_numbers`. */
    readonly inFiles?: readonly CounterName[]
  } = {},
): Promise<SettlementFacts> {
  const { namespace } = session
  const { documents, selection = documents?.selection ?? {}, inFiles = [] } = given
  const evidence = await whenIdle(session)
  const base = { namespace, selection, documents, evidence }
  const listed = await listCountersOf(session, [namespace])
  const databases = await readDatabases(session, namespace)
  const doubts = Map.groupBy(await readDoubts(session, evidence), keyOf)
  const { claims, unknownClaims } = await readClaims(session, databases, [...listed, ...evidence.refused])
  const hasIdleNumbers = (one: Counter | undefined) =>
    (one?.stranded ?? one?.passedOver ?? one?.isFailing) !== undefined
  const known: CounterName[] = [
    ...listed.filter(
      (one) => one.heldFrom !== undefined || one.gaps + one.inDoubt > 0 || hasIdleNumbers(one),
    ),
    ...databases.flatMap(({ missing, other, emptied }) => [
      ...missing,
      ...(other?.numbers ?? []),
      ...(emptied?.numbers ?? []),
    ]),
    ...evidence.refused,
    ...claims.values(),
    ...inFiles,
  ]
  const inList = [...(documents?.sequences ?? [])].flatMap(([name, { piles }]) =>
    [...piles.values()].map(({ scope }) => ({ name, scope })),
  )
  const withoutRows = listed.filter(({ name }) => mayCover(documents, name) && !documents.sequences.has(name))
  const knownKeys = new Set(known.map(keyOf))
  const byKey = new Map(listed.map((one) => [keyOf(one), one]))
  const earlier = new Map(
    [...Map.groupBy(listed, ({ name }) => name)].map(([name, all]) => [name, earlierThan(all)]),
  )
  const wanted = [...new Map([...inList, ...withoutRows, ...known].map((one) => [keyOf(one), one]))].sort(
    ([a], [b]) => (a < b ? -1 : 1),
  )
  const read = async ([key, { name, scope }]: (typeof wanted)[number]): Promise<CounterFacts> => {
    const { committed, ...state } = await readCounter(session, { name, scope }, base)
    return {
      ...state,
      mustFile: byKey.get(key)?.mustFile,
      isKnown: knownKeys.has(key) || state.last !== undefined,
      isEarlier: earlier.get(name)?.(scope) === true,
      hasIdleNumbers: hasIdleNumbers(byKey.get(key)),
      claim: committed === undefined ? claims.get(key) : { ...claims.get(key), value: committed },
      doubts: doubts.get(key) ?? [],
    }
  }
  const counters = await readEach(wanted, read)
  const { rows } = await collect(session, { op: 'sequence.reconciliations', namespace }, 'reconciliations')
  return {
    ...base,
    counters,
    names: [...earlier.keys()],
    gaplessNames: [...new Set(listed.filter(({ spec }) => spec.kind === 'gapless').map(({ name }) => name))],
    latest: latestOf(listed),
    databases,
    unknownClaims,
    reconciliations: rows,
  }
}

/**
 * Returns true if the document list may cover the sequence, even without a row for it. The query for a list of many
 * sequences may have included a sequence that has no documents.
 */
function mayCover(documents: SortedDocuments | undefined, name: string): documents is SortedDocuments {
  return documents !== undefined && (documents.selection.name ?? name) === name
}

async function readCounter(
  session: Requester,
  { name, scope }: CounterName,
  { namespace, documents }: Pick<SettlementFacts, 'namespace' | 'documents'>,
) {
  const about = { namespace, name, scope }
  const reader = new ClusterReader(session, name)
  const { spec, heldFrom, committed } = await session.request({ op: 'sequence.get', ...about })
  if (spec.reset !== 'never' && scope.period === '')
    throw new ReconcileError('field', { field: 'period', expected: spec.reset })
  const isListed = mayCover(documents, name)
  const isHeld = heldFrom !== undefined
  const hasTables = isHeld || isListed
  const hasRanges = isListed && spec.kind === 'gapless' && spec.reset === 'never'
  return {
    ...{ name, scope, spec, isHeld, committed },
    ...(await reader.state(scope, isListed ? documents.readMs - documents.graceMs : undefined)),
    tables: hasTables ? (await session.request({ op: 'sequence.evidence', ...about })).tables : [],
    elsewhere: hasRanges ? (await reader.ranges(scope)).filter(({ site }) => site !== undefined) : [],
  }
}

async function readDoubts(
  session: Requester,
  { ended = [], heldMs = -1 }: Evidence,
): Promise<CounterFacts['doubts']> {
  const { rows } = await collect(session, { op: 'sequence.inDoubt', namespace: session.namespace }, 'numbers')
  return rows.map((one) => ({ ...one, isAbandoned: ended.includes(one.session) || one.sinceMs <= heldMs }))
}

async function readClaims(session: Requester, databases: readonly Database[], known: readonly CounterName[]) {
  const { namespace } = session
  const all = databases.flatMap(({ database, committed = [] }) =>
    committed.map((one) => ({ ...one, database })),
  )
  const keys = new CounterKeys(
    [namespace],
    all.length === 0 ? [] : known.map((one) => ({ ...one, namespace })),
  )
  const claims = new Map<string, CounterName & { value: string; database: number }>()
  const unknownClaims: SettlementFacts['unknownClaims'][number][] = []
  for (const { counter: key, value, database } of all) {
    const counter = keys.find(key)
    if (counter && (await isRemovedCounter(session, counter))) continue
    const sequence = counter && (await findSequence(session, namespace, counter.name))
    if (counter && sequence?.spec.width === value.length)
      claims.set(keyOf(counter), { ...counter, value, database })
    else unknownClaims.push({ key, name: counter?.name ?? partsOf(key)[0]!, value })
  }
  return { claims, unknownClaims }
}
