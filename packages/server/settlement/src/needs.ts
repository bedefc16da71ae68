import type { Draft } from './draft.ts'
import type { Answers, OpenItem, SettlementFacts, SettlementPlan } from './types.ts'

// This file decides which sequences the list of the ERP's documents must include, and what it means if the list has no
// row of a sequence.

/** The codes of the unresolved problems that a list of the ERP's documents can resolve. */
const NEED_DOCUMENTS: ReadonlySet<OpenItem['code']> = new Set([
  'held',
  'heldNew',
  'lost',
  'unknownUse',
  'doubt',
  'claimed',
  'idle',
  'differs',
  'secondDatabase',
  'changedTable',
] as const)

const emptyId = (name: string): string => `empty:${name}`

/**
 * Returns a copy of the planning facts in which a sequence without rows in the document list counts as covered by that
 * list, if the user has confirmed that the query found no documents of the sequence.
 */
export function withEmptySequences(facts: SettlementFacts, answers: Answers): SettlementFacts {
  const { documents } = facts
  if (documents === undefined) return facts
  const sequences = new Map(documents.sequences)
  for (const name of namesWithoutRows(facts))
    if (answers[emptyId(name)] === 'yes') sequences.set(name, { piles: new Map(), from: undefined })
  return { ...facts, documents: { ...documents, sequences } }
}

function namesWithoutRows({ documents, selection, counters }: SettlementFacts): string[] {
  if (documents === undefined || documents.isInvoices || selection.name !== undefined) return []
  return [...new Set(counters.map(({ name }) => name))].filter((name) => !documents.sequences.has(name))
}

/**
 * Adds notes and questions about the sequences that have no row in the document list. The list alone cannot show
 * whether the query left a sequence out, or found no document of it.
 */
export function planUnlisted(draft: Draft): void {
  const { documents, evidence, gaplessNames } = draft.facts
  const watched = new Set([...evidence.uses, ...[...draft.lacked.values()].flat()].map(({ name }) => name))
  const unwatched = gaplessNames.filter(
    (name) => draft.hasGoneBack && !watched.has(name) && !documents?.sequences.has(name),
  )
  for (const name of unwatched) draft.notes.push({ code: 'mayHaveLost', name })
  // The unresolved problems for which the user may be asked whether a sequence really has no documents. Held counters
  // (those stopped after a restore) are left out, because an absence of documents says nothing about their last number.
  const open = draft.open.filter(({ code }) => code !== 'held' && code !== 'heldNew')
  const wanted = new Set([...wantedBy(open), ...unwatched])
  for (const name of namesWithoutRows(draft.facts))
    if (wanted.has(name)) draft.ask({ code: 'empty', id: emptyId(name), name })
}

function wantedBy(open: readonly OpenItem[]): string[] {
  return open.flatMap(({ code, name }) => (NEED_DOCUMENTS.has(code) && name ? [name] : []))
}

/**
 * Returns the sequences whose documents are needed to resolve the remaining problems, and a sample SQL query for them.
 * The query includes all sequences that the next run needs, even those that the last list already had.
 */
export function needsOf(draft: Draft): SettlementPlan['needs'] {
  const { open, facts } = draft
  const { counters, latest, evidence } = facts
  const wanted = wantedBy(open)
  if (wanted.length === 0 && !(evidence.isClosed && draft.answerTo('nothingNew') === 'no')) return undefined
  // The sequences whose documents are needed even without a known problem. After a restore of the cluster, that is
  // every sequence, because any of them may have begun a new branch or period. After a data loss in a database, it is
  // every gapless sequence, because the loss affects the whole database.
  const others = evidence.isClosed ? facts.names : draft.lacked.size > 0 ? facts.gaplessNames : []
  const names = [...new Set([...wanted, ...draft.together, ...others])].sort()
  if (names.length === 0) return undefined
  const byName = Map.groupBy([...latest, ...counters, ...open], ({ name = '' }) => name)
  const uses = (name: string, field: 'company' | 'branch' | 'period') => {
    const scopes = byName.get(name)!.flatMap(({ scope }) => scope ?? [])
    return scopes.length === 0 ? field !== 'period' : scopes.some((scope) => scope[field] !== '')
  }
  const fields = (['company', 'branch', 'period'] as const).filter((field) =>
    names.some((name) => uses(name, field)),
  )
  const selects = names.map((name) => {
    const columns = fields.map((field) => (uses(name, field) ? field : `'' AS ${field}`))
    const all = [`'${name.replaceAll("'", "''")}' AS sequence`, ...columns, 'number']
    return `SELECT ${all.join(', ')} FROM ${name.replace(/\W/g, '_')}`
  })
  return { names, query: selects.join('\nUNION ALL\n') }
}
