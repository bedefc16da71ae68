import type { Database } from '@tranca/client/internal'
import { onDocumentsOf } from '@tranca/client/internal'
import { counterKey } from '@tranca/protocol'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { magnitudeOf } from './floors.ts'
import { branchKeyOf, isSelected, keyOf, latestOf } from './names.ts'
import type { ListedFloor, OpenItem } from './types.ts'

// This file plans the corrections that concern a whole namespace. They are planned after those of the single counters.

const STOPPED: ReadonlySet<OpenItem['code']> = new Set(['held', 'heldNew', 'notRead', 'undefined'] as const)

/** The age after which an unchanged comparison result is stored again, if its counter has issued numbers since. */
const RESULT_AGE_MS = 3_600_000

/**
 * Adds to the plan's unresolved items the counters that are stopped because emergency mode issued a value that does not
 * fit their sequence. A person must give the last number of each.
 */
export function planUnsettled({ facts: { evidence, selection }, open }: Draft): void {
  for (const one of evidence.unsettled ?? [])
    if (isSelected(one, { ...selection, period: undefined })) open.push({ code: 'unsettled', ...one })
}

/**
 * Plans the steps for sequences that the restored cluster does not have: they began after the backup, and no program
 * has requested a number from them since the restore.
 */
export function planUnknownSequences(draft: Draft): void {
  const { documents, evidence } = draft.facts
  const recorded = new Map(evidence.floors.map((one) => [keyOf(one), one.value]))
  const disputed = planUnknownClaims(draft)
  for (const [name, floors] of Map.groupBy(documents?.unknown ?? [], (one) => one.name)) {
    const raised = floors
      .map((one) => withAnswer(draft, one))
      .filter((one) => magnitudeOf(one.value) > magnitudeOf(recorded.get(keyOf(one)) ?? ''))
    if (evidence.heldMs === undefined) draft.open.push({ code: 'unknownSequence', name })
    else if (floors[0]!.value === '') draft.open.push({ code: 'undefined', name })
    else if (!disputed.has(name)) planFloors(draft, name, raised)
  }
  for (const floor of evidence.floors)
    if (!disputed.has(floor.name)) draft.notes.push({ code: 'expected', ...floor })
}

/**
 * Returns the counter's largest number from the document list, raised to the last number that the user has entered if
 * that is larger.
 */
function withAnswer(draft: Draft, floor: ListedFloor): ListedFloor {
  const answer = draft.answerTo(draft.idOf('last', floor))?.trim()
  if (answer === undefined) return floor
  const prefix = floor.value.replace(/\d+$/, '')
  const digits = answer.startsWith(prefix) ? answer.slice(prefix.length) : answer
  if (!/^\d+$/.test(digits)) draft.refusals.push({ code: 'badAnswer', value: answer })
  return magnitudeOf(digits) > magnitudeOf(floor.value) ? { ...floor, value: prefix + digits } : floor
}

/**
 * Plans the steps for a sequence that a restore has lost: each counter will continue after its largest document number
 * (its floor). The cluster cannot record gaps below a floor. So if some of those numbers are on no document, the user
 * must first agree that they are never recorded as gaps.
 */
function planFloors(draft: Draft, name: string, floors: readonly ListedFloor[]): void {
  const holes = floors
    .filter(({ absent }) => absent > 0)
    .map(({ absent: count, ...floor }) => ({ code: 'holes', ...floor, count }) as const)
  if (holes.length > 0 && !draft.ask({ code: 'skips', id: `skips:${name}`, name, about: holes })) {
    draft.open.push(...holes)
    draft.open.push({ code: 'undefined', name })
    return
  }
  const held = floors.filter(
    ({ scope, value }) =>
      draft.answerTo(draft.idOf('last', { name, scope })) === undefined &&
      !draft.askLast({ name, scope }, value, { hasEvidence: true, isListed: true }),
  )
  for (const { scope } of held) draft.open.push({ code: 'heldNew', name, scope })
  if (held.length === 0)
    for (const { scope, value } of floors) draft.steps.push({ code: 'expect', name, scope, value })
}

/**
 * Handles the numbers that clients report as committed in sequences that the cluster does not have. Returns the names
 * of the sequences for which a client reports a number that the documents do not cover.
 */
function planUnknownClaims(draft: Draft): Set<string> {
  const { namespace, documents, evidence, unknownClaims, names } = draft.facts
  const floors = [...(documents?.unknown ?? []), ...evidence.floors]
  const byKey = Map.groupBy(floors, ({ name, scope }) => counterKey(namespace, name, scope))
  const disputed = new Set<string>()
  for (const { key, value, name: shown } of unknownClaims) {
    const own = byKey.get(key) ?? []
    if (/^\d+$/.test(value) && own.some((one) => magnitudeOf(one.value) >= magnitudeOf(value))) continue
    const name = own[0]?.name ?? shown
    if (floors.some((one) => one.name === name)) {
      const line = { code: 'reported', name, value } as const
      disputed.add(name)
      draft.open.push(line)
      if (documents !== undefined) draft.relyOnList([line])
    } else draft.open.push({ code: 'heldNew', name })
    if ((documents !== undefined || disputed.has(name)) && !names.includes(name))
      draft.open.push({ code: 'undefined', name })
  }
  return disputed
}

/** Plans the steps that update the cluster's stored results of comparing the sequences with the ERP's documents. */
export function planResults(draft: Draft): void {
  const { documents: list, selection, reconciliations, evidence, isPartRecorded } = draft.facts
  const changed = new Set(draft.steps.map(({ name }) => name))
  const current = new Set(
    reconciliations
      .filter(
        ({ name, hasMoved, wallMs }) =>
          !changed.has(name) && (!hasMoved || evidence.nowMs - wallMs < RESULT_AGE_MS),
      )
      .map(({ name, company, branch }) => branchKeyOf({ name, scope: { company, branch, period: '' } })),
  )
  for (const [key, { name, scope, recorded, count, documents }] of draft.results) {
    if (!isSelected({ name, scope }, selection)) continue
    const differs = { code: 'differs', name, scope, count: recorded } as const
    // The cluster stores the differences that each comparison finds. If the document list covers only some numbers, the
    // stored differences for the other numbers are kept, unless the user wants them forgotten.
    const keepsEarlier =
      draft.spans.has(key) &&
      !(recorded > count && draft.ask({ code: 'forget', about: [differs], isOptional: true }))
    const within = keepsEarlier ? draft.spans.get(key) : undefined
    if (!list?.sequences.has(name) || (keepsEarlier && (within === undefined || isPartRecorded))) {
      if (recorded > count) draft.open.push(differs)
    } else if (count !== recorded || (draft.compared.has(key) && !current.has(key))) {
      const found = onDocumentsOf(draft.unresolved.get(key) ?? [])
      draft.steps.push({ code: 'record', name, scope, count, documents, ...(within && { within }), ...found })
    }
  }
}

export function planDatabase(draft: Draft, found: Database, views: ReadonlyMap<string, CounterView>): void {
  const { database, second, aheadMs, foreignMarkMs, twinMs, isEmptied, emptied, missing } = found
  const { evidence, documents, names } = draft.facts
  if (twinMs !== undefined) {
    draft.open.push({ code: 'twoTables', database, client: found.other?.checkedBy.client ?? found.client })
    return
  }
  const hasChanged = (aheadMs ?? foreignMarkMs) !== undefined
  if (second === undefined && !hasChanged && !isEmptied && emptied === undefined) return
  const concerned = [
    ...missing,
    ...(emptied?.numbers ?? []),
    ...(second?.drawn ?? []),
    ...(second?.waiting ?? []),
  ]
  const used = hasChanged ? evidence.uses.filter((one) => one.database === database) : []
  const unlisted = [
    ...concerned.filter((one) => !views.get(keyOf(one))?.isListed || draft.ranges.has(keyOf(one))),
    ...used.filter(({ name }) => !documents?.sequences.has(name)),
  ].map(({ name }) => name)
  // True if a second database that has drawn numbers can be accepted as part of the ERP: the user has supplied its
  // documents, or has said that they no longer exist. Also true if there is no such database.
  const isVouched =
    !second?.drawn.length ||
    second.drawn.some((one) => views.get(keyOf(one))?.inList([one]).length) ||
    second.drawn.some((one) => draft.answerTo(draft.idOf('gone', one)) !== undefined) ||
    draft.answerTo('gone') === 'yes'
  const code = second === undefined ? 'changedTable' : 'secondDatabase'
  if (documents !== undefined && unlisted.length === 0 && isVouched)
    draft.steps.push({ code: 'acceptDatabase', database })
  else {
    for (const { name } of [...concerned, ...used]) draft.together.add(name)
    const wanted = [unlisted, concerned.map(({ name }) => name), names].find((some) => some.length > 0) ?? []
    for (const name of new Set(wanted)) draft.open.push({ code, database, name, client: found.client })
  }
}

/**
 * Plans the step that allows new counters again after a restore. A person must confirm that step, because a counter
 * that began after the backup and is still unknown would start again from its first number.
 */
export function planOpening(draft: Draft): void {
  const { evidence, latest, counters, documents } = draft.facts
  if (!evidence.isClosed) return
  for (const { isRead, label } of documents?.groups ?? [])
    if (!isRead) draft.open.push({ code: 'notRead', document: label })
  const all = latestOf([...latest, ...counters, ...evidence.floors, ...(documents?.unknown ?? [])])
  const about = all.map((one) => ({ code: 'sequence', ...one }) as const)
  const isReady = !draft.open.some(({ code }) => STOPPED.has(code))
  if (isReady && draft.ask({ code: 'nothingNew', about })) draft.steps.push({ code: 'open' })
  else draft.open.push({ code: 'closed' })
}
