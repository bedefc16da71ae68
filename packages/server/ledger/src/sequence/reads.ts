import { page } from '../capacity/page.ts'
import { byCodeUnits, nameKey, nameOf, pageSize, withoutBlankEnds } from '../names.ts'
import type { Read } from '../operation.ts'
import { isFailing } from '../stops/failing-counters.ts'
import { countAfter } from './digits.ts'
import { isUnfiled, withholding } from './filing.ts'
import { claimAt, heldFromOf } from './holds.ts'
import { ignoredSettingsOf } from './ignored-settings.ts'
import { periodFor, scopeKeyOf, scopeOf, unknownSequence } from './locate.ts'
import { nextFree, nextNew } from './next-value.ts'
import { endOfPeriodMs } from './period.ts'
import { toSafeCount } from './record-gap.ts'
import { lateStartOf } from './seeds.ts'
import type { Counter, Sequence } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { holesOf, strandedOf } from './stranded.ts'

/**
 * A free number that is skipped because it keeps failing is reported after this many confirmations of other numbers.
 * The delay avoids false alarms: a good number that failed only because of a faulty document is rarely skipped for so
 * long.
 */
const REPORTED_AGE = 20

export const sequenceGet: Read<'sequence.get'> = ({ sequences }, { name, scope }, namespace) => {
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  const { company, branch } = scope
  const period = periodFor(sequences, sequence.spec, scope.period)
  const scopeKey = scopeKeyOf(sequences, sequence, scope, period)
  const counter = sequence.counters.get(scopeKey)
  const gone = sequences.closures.checkGone(sequence.key, scopeKey, counter)
  if (gone !== undefined) return gone
  const closedBefore =
    sequence.spec.reset === 'never' ? undefined : sequences.closures.closedBefore(sequence.key)
  const committed = claimAt(sequences, { sequenceKey: sequence.key, spec: sequence.spec, counter, scopeKey })
  const { timeMs, limits } = sequences.core
  const reservations = [...(counter?.reserved.values() ?? [])].sort((a, b) => byCodeUnits(a.value, b.value))
  const reserved = reservations.slice(0, limits.entriesShownMax).map(({ value, owner, deadlineMs }) => {
    const view = { value, session: owner.session.id, client: owner.session.client, owner: owner.name }
    return deadlineMs < 0 ? view : { ...view, expiresInMs: deadlineMs - timeMs }
  })
  const left =
    counter === undefined
      ? countAfter(sequence.spec.start, sequence.spec.digits) + 1n
      : countAfter(counter.last, sequence.spec.digits)
  const view = viewOf(sequences, sequence, counter, { company, branch, period })
  const isFull = reserved.length === limits.entriesShownMax
  return {
    ok: true,
    value: {
      ...view,
      reserved,
      left: toSafeCount(left),
      ...(isFull && { reservedCount: reservations.length }),
      ...(committed && { committed }),
      ...(closedBefore && { closedBefore }),
    },
  }
}

export const sequenceList: Read<'sequence.list'> = ({ sequences }, request, namespace, wallMs) => {
  const isStranded = (counter: Counter) =>
    counter.free.size > 0 && strandedOf(sequences, counter, wallMs).length > 0
  const setAside = setAsideOf(sequences, namespace)
  const filters = {
    gaps: (counter: Counter) => counter.gaps.length > 0 || isStranded(counter),
    held: (counter: Counter) => heldFromOf(sequences, counter.sequence.key, counter) !== 0,
    attention: (counter: Counter) =>
      isNearlyUsedUp(counter, wallMs) ||
      (counter.inDoubt > 0 && setAside.has(counter)) ||
      counter.isStartSuspect ||
      (counter.sequence.ignored !== undefined && ignoredSettingsOf(counter, wallMs).length > 0) ||
      isFailing(counter, wallMs) ||
      passedOverOf(sequences, counter, wallMs) !== undefined ||
      isStranded(counter) ||
      (counter.sequence.mustFile === true && counter.gaps.some(isUnfiled)),
  }
  const isWanted = request.only && filters[request.only]
  const found = page(sequences.counters, namespace, request, sequences.core.limits.listMax, isWanted)
  const views = found.keys.map((key) => {
    const counter = sequences.counters.get(key)!
    const view = viewOf(sequences, counter.sequence, counter, scopeOf(counter))
    const { mustFile } = counter.sequence
    const stranded = strandedOf(sequences, counter, wallMs).reduce((sum, { count }) => sum + count, 0)
    const passedOver = passedOverOf(sequences, counter, wallMs)
    const ignoredSettings = ignoredSettingsOf(counter, wallMs)
    const marks = {
      ...(mustFile !== undefined && { mustFile }),
      ...(stranded > 0 && { stranded }),
      ...(setAside.has(counter) && { setAside: setAside.get(counter)! }),
      ...(isFailing(counter, wallMs) && { isFailing: true }),
      ...(passedOver && { passedOver }),
      ...startOf(counter),
      ...(ignoredSettings.length > 0 && { ignoredSettings }),
    }
    return { ...view, reserved: counter.reserved.size, ...capacityOf(counter), ...marks }
  })
  return { ok: true, value: { sequences: views, ...found.rest } }
}

function startOf(counter: Counter) {
  const { first = '', seeds, period, sequence } = counter
  const lateStart = lateStartOf(counter)
  return {
    ...(period !== '' && first > sequence.spec.start && { first }),
    ...(seeds && { seeds: seeds.map(({ value }) => value) }),
    ...(lateStart && { lateStart }),
  }
}

/**
 * Returns the count and the smallest of a counter's free numbers that are skipped because they keep failing. It
 * includes only numbers that have been skipped for a while, or that will not be offered again. Returns undefined if
 * there are none.
 */
function passedOverOf(sequences: Sequences, counter: Counter, wallMs: number) {
  const { failures, free } = counter
  if (failures === undefined) return undefined
  const isOver = holesOf(sequences, counter, wallMs).length > 0
  const runs = failures.passedOver.runs.filter(({ age }) => isOver || age >= REPORTED_AGE)
  const [value] = runs.flatMap(({ from, to }) => free.firstIn(from, to) ?? [])
  const count = runs.reduce((sum, { from, to }) => sum + free.countIn(from, to), 0)
  return value === undefined ? undefined : { count, value }
}

/**
 * Returns, for each counter of the namespace, the count and the smallest of its numbers that were set aside because a
 * document seems to have them already.
 */
function setAsideOf({ doubts }: Sequences, namespace: string) {
  const found = new Map<Counter, { count: number; value: string; id: number }>()
  for (const { counter, value, id } of doubts.setAsideIn(namespace)) {
    const before = found.get(counter)
    const first = before !== undefined && before.value < value ? before : { value, id }
    found.set(counter, { count: (before?.count ?? 0) + 1, value: first.value, id: first.id })
  }
  return found
}

function capacityOf({ last, sequence: { spec } }: Counter) {
  const capacity = toSafeCount(countAfter('0'.repeat(spec.width), spec.digits) + 1n)
  return { left: toSafeCount(countAfter(last, spec.digits)), capacity }
}

function isNearlyUsedUp(counter: Counter, wallMs: number): boolean {
  // A counter is nearly used up only in the last tenth of its numbers, and all of those begin with `9` or a letter. So
  // this quick test saves the exact calculation for most counters.
  if (counter.last < '9') return false
  // Do not warn that the counter of a past period is nearly used up, because no action could clear that warning.
  if (endOfPeriodMs(scopeOf(counter).period, counter.sequence.spec.utcOffsetMinutes) < wallMs) return false
  const { left, capacity } = capacityOf(counter)
  return left * 10 < capacity
}

/**
 * The prefix of a page cursor that points into the stranded numbers (free numbers that no document will get), which are
 * listed after the gap records.
 */
const STRANDED = 'stranded '

/**
 * The read `sequence.gaps` lists gap records in the order in which they were recorded. The cursor `after` is the id of
 * the last record of the previous page. Stranded numbers (free numbers that no document will get) follow the records.
 */
export const sequenceGaps: Read<'sequence.gaps'> = ({ sequences }, request, namespace, wallMs) => {
  const { name, scope, after, limit } = request
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  if (scope?.period) {
    const scopeKey = scopeKeyOf(sequences, sequence, scope, scope.period)
    const counter = sequence.counters.get(scopeKey)
    const gone = sequences.closures.checkGone(sequence.key, scopeKey, counter)
    if (gone !== undefined) return gone
  }
  const afterRun = after?.startsWith(STRANDED) ? after : ''
  const afterId = afterRun === '' ? Number(after ?? 0) : Number.POSITIVE_INFINITY
  const size = pageSize(limit, sequences.core.limits.listMax)
  const counters = [...sequence.counters.values()].filter(
    ({ scopeKey }) => scope === undefined || isInScope(scopeKey, scope),
  )
  const found = counters
    .flatMap((counter) => counter.gaps.filter((gap) => gap.id > afterId).map((gap) => ({ counter, gap })))
    .sort((a, b) => a.gap.id - b.gap.id)
  const shown = found.slice(0, size)
  const next = shown.length < found.length ? String(shown.at(-1)!.gap.id) : undefined
  const gaps = shown.map(({ counter, gap }) => ({
    ...gap.record,
    id: gap.id,
    ...(isUnfiled(gap) && withholding(sequences, counter, gap.record)),
  }))
  if (next !== undefined) return { ok: true, value: { gaps, next } }
  const runs = counters
    .flatMap((counter) =>
      strandedOf(sequences, counter, wallMs).map((run) => ({
        run: { ...run, ...withholding(sequences, counter, run) },
        cursor: `${STRANDED}${counter.scopeKey}\0${run.from}`,
      })),
    )
    .filter(({ cursor }) => cursor > afterRun)
    .sort((a, b) => byCodeUnits(a.cursor, b.cursor))
  if (runs.length === 0) return { ok: true, value: { gaps } }
  const stranded = runs.slice(0, size).map(({ run }) => run)
  return { ok: true, value: { gaps, stranded, ...(runs.length > size && { next: runs[size - 1]!.cursor }) } }
}

function viewOf(
  sequences: Sequences,
  sequence: Sequence,
  counter: Counter | undefined,
  scope: { readonly company: string; readonly branch: string; readonly period: string },
) {
  const { spec } = sequence
  const last = counter === undefined ? {} : { last: counter.last }
  const next = nextFree(counter) ?? nextNew(counter, spec) ?? ''
  const free = counter?.free.size ?? 0
  const heldFrom = heldFromOf(sequences, sequence.key, counter)
  const gaps = counter?.gaps.length ?? 0
  const inDoubt = counter?.inDoubt ?? 0
  const view = { name: nameOf(sequence.key), scope, spec, ...last, next, free, gaps, inDoubt }
  return heldFrom === 0 ? view : { ...view, heldFrom }
}

/**
 * Returns true if a counter's scope key matches the company, branch and period of `scope`. If `scope` has no period,
 * every period matches.
 */
function isInScope(scopeKey: string, scope: { company: string; branch: string; period?: string }): boolean {
  const [company, branch, period] = scopeKey.split('\0')
  if (withoutBlankEnds(company!) !== withoutBlankEnds(scope.company)) return false
  if (withoutBlankEnds(branch!) !== withoutBlankEnds(scope.branch)) return false
  return scope.period === undefined || scope.period === '' || scope.period === period
}
