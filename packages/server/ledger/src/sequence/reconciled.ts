import { expect } from '@tranca/messages'
import { page } from '../capacity/page.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import { byCodeUnits, nameKey, withNext, withoutBlankEnds } from '../names.ts'
import type { Read, SessionCommand } from '../operation.ts'
import { type Found, invalid } from '../result.ts'
import { scopeOf, unknownSequence } from './locate.ts'
import { type ReconciledSpan, Reconciliation, type ReconciliationRow } from './reconciliation.ts'
import type { Counter, Sequence } from './sequence.ts'
import type { Sequences } from './sequences.ts'

// The operation `sequence.reconciled` reports that a client has compared a sequence's numbers with the ERP's documents.
// The ledger keeps only a summary, which the command `tranca doctor` shows.

/** The most ranges of numbers that a comparison stores to withhold their gaps. Further ranges extend the last one. */
const SPANS_MAX = 20

interface Looked extends Found {
  readonly sequence: Sequence
}

export const sequenceReconciled: SessionCommand<'sequence.reconciled', Looked> = {
  look({ sequences, core }, { namespace }, { name, results }) {
    const sequence = sequences.table.get(nameKey(namespace, name))
    if (sequence === undefined) return unknownSequence(sequences, namespace, name)
    const bad = results.find(({ company, branch }) => (company + branch).includes('\0'))
    if (bad !== undefined)
      return invalid('results', `${bad.company}/${bad.branch}`, expect('scopeWithoutNul'))
    const isNew = results.some(
      ({ company, branch }) => !sequences.reconciliations.has(keyOf(sequence, company, branch)),
    )
    return (isNew && core.namespaces.check(namespace, 'reports')) || { ok: true, sequence }
  },

  take({ sequences, core }, { client }, request, { sequence }) {
    const { reconciliations } = sequences
    const remove = (one: Reconciliation) => {
      reconciliations.delete(one.key)
      core.rows.remove(one)
    }
    const isCompared = (asked: string | undefined, part: string | undefined) =>
      asked === undefined || withoutBlankEnds(asked) === part
    const begin = `${sequence.key}\0`
    const kept = new Map<string, ReconciliationRow>()
    for (const one of [...reconciliations.from(begin)]) {
      const [company, branch] = one.key.slice(begin.length).split('\0')
      if (!isCompared(request.company, company) || !isCompared(request.branch, branch)) continue
      if (isCovered(one.result, request.within)) remove(one)
      else kept.set(one.key, one.result)
    }
    const positionOf = positionsOf(sequences, sequence)
    const onDocuments = Map.groupBy((core.level >= GAP_RULES_LEVEL && request.onDocuments) || [], (one) =>
      keyOf(sequence, one.company, one.branch),
    )
    for (const { company, branch, documents, differences, span, inFlight } of request.results) {
      const key = keyOf(sequence, company, branch)
      const earlier = kept.get(key)
      if (earlier !== undefined && differences === 0) continue
      const now = { differences, ...(span && { span: { from: span.from, to: span.to } }) }
      const found = earlier === undefined ? now : joined(earlier, now)
      const before = reconciliations.get(key)
      if (before !== undefined) remove(before)
      const [order, position] = [core.nextOrder(), positionOf(key)]
      const spans = fewSpans([...(earlier?.onDocuments ?? []), ...(onDocuments.get(key) ?? [])])
      const result = { order, documents, ...found, ...spans, inFlight, client, wallMs: core.wallMs, position }
      const reconciliation = new Reconciliation(key, result)
      reconciliations.set(key, reconciliation)
      core.rows.mark(reconciliation)
    }
    return { ok: true, value: { count: request.results.length, kept: kept.size } }
  },
}

export const sequenceReconciliations: Read<'sequence.reconciliations'> = (state, request, namespace) => {
  const { reconciliations, table } = state.sequences
  const found = page(reconciliations, namespace, request, state.core.limits.listMax)
  const positions = new Map<string, (key: string) => string>()
  const views = found.keys.map((key) => {
    const [, name = '', company = '', branch = ''] = key.split('\0')
    if (!positions.has(name))
      positions.set(name, positionsOf(state.sequences, table.get(nameKey(namespace, name))!))
    const { documents, differences, inFlight, client, wallMs, position } = reconciliations.get(key)!.result
    const hasMoved = positions.get(name)!(key) > position
    return { name, company, branch, documents, differences, inFlight, client, wallMs, hasMoved }
  })
  return { ok: true, value: withNext({ reconciliations: views }, found.rest.next) }
}

type Differences = Pick<ReconciliationRow, 'differences' | 'span'>

function isCovered({ differences, span }: Differences, within: ReconciledSpan | undefined): boolean {
  if (differences === 0 || within === undefined) return true
  return span !== undefined && within.from <= span.from && span.to <= within.to
}

/**
 * Merges the differences that two comparisons with the documents have found. If their spans of numbers overlap, both
 * may have counted the same numbers, so the larger count is used instead of the sum.
 */
function joined(one: Differences, other: Differences): Differences {
  const [a, b] = [one.span, other.span]
  const larger = Math.max(one.differences, other.differences)
  if (a === undefined || b === undefined) return { differences: larger }
  const sum = Math.min(one.differences + other.differences, Number.MAX_SAFE_INTEGER)
  return {
    differences: a.to < b.from || b.to < a.from ? sum : larger,
    span: { from: a.from < b.from ? a.from : b.from, to: a.to > b.to ? a.to : b.to },
  }
}

function fewSpans(all: readonly ReconciledSpan[]): Pick<ReconciliationRow, 'onDocuments'> {
  const spans: { from: string; to: string }[] = []
  for (const { from, to } of all.toSorted((a, b) => byCodeUnits(a.from, b.from))) {
    const last = spans.at(-1)
    if (last === undefined || (from > last.to && spans.length < SPANS_MAX)) spans.push({ from, to })
    else if (to > last.to) last.to = to
  }
  return spans.length === 0 ? {} : { onDocuments: spans }
}

/** Returns true if the last comparison has found one of these numbers of the counter on a document, as a difference. */
export function isOnDocument(sequences: Sequences, counter: Counter, { from, to }: ReconciledSpan): boolean {
  const { company, branch, period } = scopeOf(counter)
  const spans = sequences.reconciliations.get(keyOf(counter.sequence, company, branch))?.result.onDocuments
  return spans?.some((span) => span.from <= `${period}/${to}` && `${period}/${from}` <= span.to) === true
}

function keyOf({ key }: Sequence, company: string, branch: string): string {
  return `${key}\0${withoutBlankEnds(company)}\0${withoutBlankEnds(branch)}`
}

/**
 * Returns a function that gives the current position (latest period and last number) of a company and branch in the
 * sequence. The function takes the key of their stored comparison result.
 */
function positionsOf({ counters }: Sequences, sequence: Sequence): (key: string) => string {
  const padded = new Map<string, string>()
  for (const scopeKey of [...sequence.padded.values()].flat()) {
    const counter = sequence.counters.get(scopeKey)
    if (counter === undefined) continue
    const { company, branch } = scopeOf(counter)
    const key = keyOf(sequence, company, branch)
    padded.set(key, laterPosition(padded.get(key), counter))
  }
  return (key) => laterPosition(padded.get(key), counters.lastBelow(key))
}

function laterPosition(position = '', counter: Counter | undefined): string {
  const own = counter === undefined ? '' : `${counter.period}\0${counter.last}`
  return own > position ? own : position
}
