import type { DocumentNumber, ReconcileOptions, Requester } from '@tranca/client/internal'
import {
  ClusterReader,
  documentsMax,
  openSorter,
  PERIOD,
  ReconcileError,
  type Sorter,
} from '@tranca/client/internal'
import { limits } from '@tranca/protocol'
import { listCountersOf } from './counter-keys.ts'
import { whenIdle } from './evidence.ts'
import { findSequence } from './find-sequence.ts'
import { FloorFinder } from './floors.ts'
import { SequenceNames } from './removed.ts'
import { looseName, NewSpellings } from './spellings.ts'
import type { Evidence, ListedFloor, Selection, SequenceDocuments, SortedDocuments } from './types.ts'

/**
 * A source of the ERP's documents, such as the output files of queries. Its counts are valid only after `read` has
 * finished.
 */
export interface DocumentRows
  extends Pick<SortedDocuments, 'emptyRows' | 'totals' | 'isInvoices' | 'mayBePart' | 'groups'> {
  readonly files: number
  readonly rows: number
  readonly isComplete: boolean
  /** How many rows `read` has left out because of an option. */
  readonly leftOut?: number
  read(): AsyncIterable<readonly (DocumentNumber & { readonly sequence?: string })[]>
}

export type ListOptions = Selection & Omit<ReconcileOptions, 'range' | 'forget' | 'repair'>

const GRACE_MS = 60_000
const SEQUENCES_MAX = 10_000

/**
 * Reads a list of the ERP's documents, and groups their numbers by sequence and counter. It changes nothing in the
 * cluster.
 *
 * @throws ReconcileError if a document cannot be parsed
 */
export async function readDocuments(
  session: Requester,
  list: DocumentRows,
  options: ListOptions = {},
): Promise<SortedDocuments> {
  const { name, company, branch, period, since, ageMs = 0, graceMs = GRACE_MS } = options
  if (since !== undefined && !PERIOD.test(since))
    throw new ReconcileError('option', { field: 'since', value: since, expected: '2026' })
  const startMs = Date.now()
  const evidence = await whenIdle(session)
  const readMs = evidence.nowMs - (Date.now() - startMs) - ageMs
  const takers = new Map<string, Sorter | FloorFinder>()
  const names = new SequenceNames(session)
  // If the requested sequence was removed, ask for its definition only to throw the cluster's refusal, which describes
  // the removal.
  if (name !== undefined && (await names.stateOf(name)) === 'removed')
    await new ClusterReader(session, name).definition()
  if (name !== undefined) takers.set(name, await collectorOf(session, name, evidence, options))
  const counters = [...(await listCountersOf(session, [session.namespace])), ...evidence.refused]
  const known = Map.groupBy([...new Set(counters.map((one) => one.name))], looseName)
  const meant = new Map(name === undefined ? [] : [[name, name]])
  const spellings = new NewSpellings()
  const noteSpelling = (own: string, taker: Sorter | FloorFinder, line: number) => {
    // True if the cluster was restored and does not have this sequence, so the restore may have lost it. The plan then
    // takes the sequence's name from the document list, so the list must be checked for a second spelling of that name.
    const isNew = taker instanceof FloorFinder && evidence.heldMs !== undefined && !known.has(looseName(own))
    if (isNew) spellings.add(own, taker, line)
  }
  if (name !== undefined) noteSpelling(name, takers.get(name)!, 0)
  /**
   * The sequences in the document list whose names resemble the requested sequence's name, such as `Nf` for `nf`. They
   * are collected only if the cluster has neither name, to detect that the list spells one sequence in two ways.
   */
  const alike = new Map<string, FloorFinder>()
  const max = documentsMax()
  let count = 0
  let removed = 0
  let leftOut = 0
  for await (const rows of list.read()) {
    for (const row of rows) {
      const cell = row.sequence ?? name
      if (cell === undefined) throw new ReconcileError('noSequence')
      // Skip a row without a sequence and a number, because a spreadsheet writes an empty line as a row of empty cells.
      if (cell === '' && row.number === '') continue
      if (!meant.has(cell)) {
        checkName(cell, row.line ?? 0, meant.size)
        const hasCounters = known.get(looseName(cell))?.includes(cell) === true
        if (!hasCounters && (await names.stateOf(cell)) === 'removed') {
          if (name === undefined) removed += 1
          continue
        }
        meant.set(cell, await nameMeantBy(session, cell, known))
        const isAlike = name !== undefined && looseName(cell) === looseName(name)
        if (
          isAlike &&
          (await findSequence(session, session.namespace, cell)) === undefined &&
          takers.get(name) instanceof FloorFinder
        ) {
          alike.set(cell, new FloorFinder(cell, options, true))
          noteSpelling(cell, alike.get(cell)!, row.line ?? 0)
        }
      }
      const own = meant.get(cell)!
      alike.get(own)?.add(row)
      if (name !== undefined && own !== name) {
        leftOut += 1
        continue
      }
      if (!takers.has(own)) {
        takers.set(own, await collectorOf(session, own, evidence, options))
        noteSpelling(own, takers.get(own)!, row.line ?? 0)
      }
      takers.get(own)!.add(row)
    }
    count += rows.length
    // Limit the total number of documents if all sequences are read. If the options name one sequence, its `Sorter`
    // enforces the limit, and counts only the rows that it keeps.
    if (name === undefined && count - removed > max)
      throw new ReconcileError('tooMany', { field: 'documents', expected: max })
  }
  if (list.rows === 0 && name === undefined && !list.isComplete) throw new ReconcileError('empty')
  spellings.check()
  const sequences = new Map<string, SequenceDocuments>()
  for (const [own, taker] of takers) if (!(taker instanceof FloorFinder)) sequences.set(own, sorted(taker))
  const unknown = [...takers.values()].flatMap((taker) =>
    taker instanceof FloorFinder ? floorsOf(taker) : [],
  )
  const { files, rows, emptyRows, totals, isComplete: isCounted } = list
  const selection = { name, company, branch, period }
  for (const taker of takers.values()) if (!(taker instanceof FloorFinder)) removed += taker.closed
  leftOut += list.leftOut ?? 0
  for (const taker of takers.values()) leftOut += taker instanceof FloorFinder ? taker.others : taker.leftOut
  return {
    selection,
    sequences,
    unknown,
    ...(removed > 0 && { removed }),
    ...(leftOut > 0 && { leftOut }),
    since,
    files,
    rows,
    emptyRows,
    totals,
    isCounted,
    isInvoices: list.isInvoices,
    mayBePart: list.mayBePart,
    groups: list.groups,
    readMs,
    graceMs,
  }
}

/**
 * Returns the name of the existing sequence that a cell of the document list means. A spreadsheet may change `nf` to
 * `Nf`, or 001 to 1. If such a name were treated as a new sequence, the document would be missing from its real
 * sequence.
 */
async function nameMeantBy(
  session: Requester,
  cell: string,
  known: ReadonlyMap<string, readonly string[]>,
): Promise<string> {
  const [alike = cell, second] = known.get(looseName(cell)) ?? []
  if (alike === cell || second !== undefined) return cell
  return (await findSequence(session, session.namespace, cell)) === undefined ? alike : cell
}

function checkName(name: string, line: number, known: number): void {
  if (known >= SEQUENCES_MAX)
    throw new ReconcileError('tooMany', { field: 'sequences', expected: SEQUENCES_MAX })
  if (!/^\P{Cc}+$/u.test(name) || Buffer.byteLength(name) > limits.nameSizeMax)
    throw new ReconcileError('code', {
      line,
      field: 'sequence',
      value: name.slice(0, 40),
      expected: limits.nameSizeMax,
    })
}

async function collectorOf(
  session: Requester,
  name: string,
  { heldMs, refused, isClosed }: Evidence,
  options: ListOptions,
): Promise<Sorter | FloorFinder> {
  // True if the documents may belong to a sequence that the cluster does not have. A sequence that the user names
  // explicitly must exist, unless a restore of the cluster may have lost it.
  const mayBeUnknown = options.name === undefined || heldMs !== undefined
  if (mayBeUnknown && (await findSequence(session, session.namespace, name)) === undefined)
    return new FloorFinder(name, options, heldMs !== undefined)
  const asked = refused.filter((one) => one.name === name).map(({ scope }) => scope)
  const reader = new ClusterReader(session, name)
  // True if the option `since` (the first period to compare) applies to this sequence. One document list may mix
  // sequences with and without periods.
  const hasPeriods = options.name !== undefined || (await reader.definition()).spec.reset !== 'never'
  // Ignore the option `since` (the first period to compare) while the correction after a restore is unfinished. A
  // counter that the restore has stopped needs its largest document number, even if the user says that its period is
  // archived.
  return (
    await openSorter(reader, hasPeriods && !isClosed ? options : { ...options, since: undefined }, asked)
  ).sorter
}

function floorsOf({ isEmpty, others, floors }: FloorFinder): ListedFloor[] {
  if (isEmpty && others > 0) throw new ReconcileError('outside', { count: others })
  return floors
}

function sorted(sorter: Sorter): SequenceDocuments {
  sorter.finish()
  const { piles, documents, others } = sorter
  if (documents === 0 && others > 0) throw new ReconcileError('outside', { count: others })
  const [from, to] = [sorter.bound('from'), sorter.bound('to')]
  if ((from ?? to) !== undefined && piles.size > 1) throw new ReconcileError('range', { value: piles.size })
  return { piles, from, to }
}
