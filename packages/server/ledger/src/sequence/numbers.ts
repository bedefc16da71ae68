import type { ResultOf } from '@tranca/protocol'
import { byCodeUnits, nameKey, withNext } from '../names.ts'
import type { Read } from '../operation.ts'
import { periodFor, scopeKeyOf, unknownSequence } from './locate.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { holesOf } from './stranded.ts'

type Run = ResultOf<'sequence.numbers'>['runs'][number]

/**
 * The count of runs (ranges of numbers with the same state) at which a page of the response ends. A page of this size
 * fits into one protocol frame.
 */
const RUNS_MAX = 5_000

/**
 * The read `sequence.numbers` lists the states of a counter's numbers, page by page. The pages are divided by value, so
 * the state of each number is read at a single moment, even if the counter changes between pages.
 */
export const sequenceNumbers: Read<'sequence.numbers'> = ({ sequences }, request, namespace, nowMs) => {
  const { name, scope, sinceMs, after = '' } = request
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  const period = periodFor(sequences, sequence.spec, scope.period)
  const scopeKey = scopeKeyOf(sequences, sequence, scope, period)
  const counter = sequence.counters.get(scopeKey)
  const gone = sequences.closures.checkGone(sequence.key, scopeKey, counter)
  if (gone !== undefined) return gone
  if (counter === undefined) return { ok: true, value: { nowMs, runs: [] } }
  const found = [...openRuns(sequences, counter, nowMs), ...confirmedRuns(sequences, counter, sinceMs)]
    .filter(({ to }) => to > after)
    .sort((a, b) => byCodeUnits(a.to, b.to))
  let size = Math.min(found.length, RUNS_MAX)
  while (size < found.length && found[size]!.to === found[size - 1]!.to) size += 1
  const runs = found.slice(0, size)
  const { first, last } = counter
  const { forgottenMs } = sequences.settlements
  const page = {
    nowMs,
    runs,
    ...(first !== undefined && { first }),
    last,
    gaps: counter.gaps.length,
    ...(forgottenMs !== undefined && { forgottenMs }),
  }
  return { ok: true, value: withNext(page, size < found.length ? runs.at(-1)!.to : undefined) }
}

/**
 * Yields the runs of a counter's numbers that are free, stranded, reserved or in doubt. A stranded number (a free
 * number that no document will get) appears in both a `free` run and a `stranded` run.
 */
function* openRuns(sequences: Sequences, counter: Counter, nowMs: number): Generator<Run> {
  for (const [from, to] of counter.free.ranges()) yield { from, to, state: 'free' }
  for (const { from, to } of holesOf(sequences, counter, nowMs)) yield { from, to, state: 'stranded' }
  for (const { value } of counter.reserved.values()) yield { from: value, to: value, state: 'reserved' }
  for (const { value } of sequences.doubts.of(counter)) yield { from: value, to: value, state: 'inDoubt' }
}

function* confirmedRuns({ settlements }: Sequences, { key }: Counter, sinceMs?: number): Generator<Run> {
  if (sinceMs === undefined) return
  for (const { list } of settlements.blocks()) {
    for (const { counter, end, value, id, wallMs: atMs, laterId } of list) {
      if (atMs < sinceMs || counter !== key || end !== 'confirmed') continue
      yield {
        from: value,
        to: value,
        state: 'confirmed',
        id,
        atMs,
        ...(laterId !== undefined && { laterId }),
      }
    }
  }
}
