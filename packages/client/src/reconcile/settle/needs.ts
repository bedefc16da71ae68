import type { Draft } from './draft.ts'
import { groupBy } from './names.ts'
import type { Answers, OpenItem, SettlementFacts, SettlementPlan } from './types.ts'

// Which sequences a list must have, and what it means if it has no row of one.

/** Documents can settle these. */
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

/** The list also covers the sequences of which a person has said that the query found nothing. */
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

/** A list cannot show whether the query left a sequence out, or found no document of it. */
export function planUnlisted(draft: Draft): void {
  const { documents, evidence, gaplessNames } = draft.facts
  const watched = new Set([...evidence.uses, ...[...draft.lacked.values()].flat()].map(({ name }) => name))
  const unwatched = gaplessNames.filter(
    (name) => draft.hasGoneBack && !watched.has(name) && !documents?.sequences.has(name),
  )
  for (const name of unwatched) draft.notes.push({ code: 'mayHaveLost', name })
  // That a list has no document of a held counter says nothing about its last number.
  const open = draft.open.filter(({ code }) => code !== 'held' && code !== 'heldNew')
  const wanted = new Set([...wantedBy(open), ...unwatched])
  for (const name of namesWithoutRows(draft.facts))
    if (wanted.has(name)) draft.ask({ code: 'empty', id: emptyId(name), name })
}

function wantedBy(open: readonly OpenItem[]): string[] {
  return open.flatMap(({ code, name }) => (NEED_DOCUMENTS.has(code) && name ? [name] : []))
}

/** The query names all that one run needs, also what the last list had. */
export function needsOf(draft: Draft): SettlementPlan['needs'] {
  const { open, facts } = draft
  const { counters, latest, evidence } = facts
  const wanted = wantedBy(open)
  if (wanted.length === 0 && !(evidence.isClosed && draft.answerTo('nothingNew') === 'no')) return undefined
  // After a restore, any sequence may have begun a branch or a period. A database goes back with all of its sequences.
  const others = evidence.isClosed ? facts.names : draft.lacked.size > 0 ? facts.gaplessNames : []
  const names = [...new Set([...wanted, ...draft.together, ...others])].sort()
  if (names.length === 0) return undefined
  const byName = groupBy([...latest, ...counters, ...open], ({ name = '' }) => name)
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
