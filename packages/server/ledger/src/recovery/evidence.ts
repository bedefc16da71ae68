import type { ResultOf } from '@tranca/protocol'
import { blocksNewCounters, type NewCounter } from '../core.ts'
import type { Database } from '../database/database.ts'
import { surveyOf } from '../database/survey.ts'
import { byCodeUnits, nameKey, nameOf, namespaceOf } from '../names.ts'
import type { Read } from '../operation.ts'
import { periodFor, scopeKeyOf, scopeOf, unknownSequence } from '../sequence/locate.ts'
import type { State } from '../state.ts'

type Evidence = ResultOf<'sequence.evidence'>

const LISTED_MAX = 1_000

export const sequenceEvidence: Read<'sequence.evidence'> = (state, { name, scope }, namespace, nowMs) => {
  const { core, sequences } = state
  const databases = sequences.databases
    .in(namespace)
    .filter(({ value }) => value.aliasOf === undefined)
    .sort((a, b) => a.value.id - b.value.id)
  const isReleasing = core.jobs.queue.some(
    ({ work }) => work.kind === 'accept' && namespaceOf(work.prefix) === namespace,
  )
  const common = {
    nowMs,
    level: core.level,
    ...(core.loss && { heldMs: Math.max(0, Math.floor(core.loss.wallMs)) }),
    isClosed: blocksNewCounters(core.loss, namespace),
    ...(isReleasing && { isReleasing }),
  }
  if (name === undefined || scope === undefined) {
    const found = newCountersOf(state, namespace)
    const uses = databases.flatMap(usesOf).slice(0, LISTED_MAX)
    const hasSequences = sequences.table.in(namespace).size > 0
    const holders = sequences.doubts.in(namespace).map(({ session }) => session)
    const ended = [...new Set(holders)].filter((id) => !state.sessions.table.has(id)).slice(0, LISTED_MAX)
    const unsettled = state.emergencies
      .unsettled()
      .filter((one) => one.namespace === namespace)
      .slice(0, LISTED_MAX)
      .map(({ name, company, branch, value }) => ({ name, scope: { company, branch, period: '' }, value }))
    return { ok: true, value: { ...common, ...found, ended, unsettled, hasSequences, uses, tables: [] } }
  }
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  const scopeKey = scopeKeyOf(sequences, sequence, scope, periodFor(sequences, sequence.spec, scope.period))
  const counter = sequence.counters.get(scopeKey)
  const tables = databases.map((database) => {
    const [oldest] = (counter === undefined ? [] : sequences.databases.confirmedOf(counter))
      .filter((one) => one.database === database)
      .flatMap(({ found, unchecked }) => [...found.list.slice(0, 1), ...unchecked.list.slice(0, 1)])
      .sort((a, b) => byCodeUnits(a.from, b.from))
    const survey = surveyOf(state, database, { sequenceKey: sequence.key, scopeKey }, nowMs)
    return { database: database.value.id, ...(oldest && { oldest }), ...survey }
  })
  return { ok: true, value: { ...common, refused: [], floors: [], uses: [], tables } }
}

function newCountersOf(
  { core: { loss }, sequences: { table } }: State,
  namespace: string,
): Pick<Evidence, 'isClosed' | 'refused' | 'floors'> {
  const isOwn = ({ sequenceKey }: NewCounter) => namespaceOf(sequenceKey) === namespace
  const named = (one: NewCounter) => ({ name: nameOf(one.sequenceKey), scope: scopeOf(one) })
  const refused = (loss?.refused ?? []).filter(
    (one) => isOwn(one) && table.get(one.sequenceKey)?.counters.has(one.scopeKey) === false,
  )
  const floors = (loss?.floors ?? []).filter(isOwn)
  // Detect floors that do not fit their sequence's definition. A floor is the last used number that an administrator
  // has stated for a counter that a restore has lost. A floor that fits is consumed when a program asks for a number,
  // so one that remains afterwards does not fit. It blocks its sequence until an administrator accepts the namespace
  // again.
  const hasMisfit = floors.some(
    ({ sequenceKey }) =>
      (table.get(sequenceKey)?.counters.size ?? 0) > 0 ||
      refused.some((one) => one.sequenceKey === sequenceKey),
  )
  return {
    isClosed: blocksNewCounters(loss, namespace) || hasMisfit,
    refused: refused.map(named),
    floors: floors.map((one) => ({ ...named(one), value: one.value })),
  }
}

function usesOf({ value, confirmed }: Database): Evidence['uses'] {
  const names = new Set([...confirmed.values()].map(({ counter }) => nameOf(counter.sequence.key)))
  return [...names].sort(byCodeUnits).map((name) => ({ database: value.id, name }))
}
