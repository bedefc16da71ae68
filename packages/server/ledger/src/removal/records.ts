import { prefixOf } from '@tranca/protocol/internal'
import { scopeOf } from '../sequence/locate.ts'
import type { Counter, Gap } from '../sequence/sequence.ts'
import { copySpec } from '../sequence/spec.ts'
import { type Item, partsOf } from './selection.ts'

// This file builds the records that are exported for an auditor before counters are removed. Each number between a
// counter record's `from` and `to` was issued, unless another record lists it as free or as a gap.

/** Yields the export records of one row that is selected for removal, and skips the first `offset` records. */
export function* recordsOf(item: Item, offset: number): Generator<object> {
  const { name: sequence, company, branch, period } = partsOf(item.row.key)
  const about = { sequence, scope: { company, branch, period } }
  if (item.kind === 'counter') yield* ofCounter(item.row, about, offset)
  else if (item.kind === 'ranges') {
    for (const range of item.row.ranges.slice(offset)) yield { record: 'range', ...about, ...range }
  } else if (item.kind === 'sequence' && offset === 0) {
    const { spec, mustFile = false, isChained, pastPrefixes } = item.row
    yield { record: 'sequence', sequence, ...copySpec(spec), mustFile, isChained, pastPrefixes }
  }
}

function* ofCounter(counter: Counter, about: object, offset: number): Generator<object> {
  const { sequence, last, first, hash, free, gaps, movedMs } = counter
  const { start } = sequence.spec
  if (offset === 0) {
    yield {
      record: 'counter',
      ...about,
      prefix: prefixOf(sequence.spec, scopeOf(counter)),
      from: start <= last ? start : last,
      to: last,
      beganAt: first,
      ...(hash !== '' && { hash }),
      ...(movedMs !== undefined && { drawnAt: momentOf(movedMs) }),
    }
  }
  const { rangeCount } = free
  let at = 1
  if (offset <= rangeCount)
    for (const [from, to] of free.ranges()) if (at++ >= offset) yield { record: 'free', ...about, from, to }
  for (at = Math.max(0, offset - 1 - rangeCount); at < gaps.length; at += 1)
    yield { record: 'gap', ...about, ...ofGap(gaps[at]!) }
}

function ofGap({ id, record }: Gap): object {
  const { from, to, count, kind, wasConfirmed, reason, client, owner, filing, wallMs, recordedMs } = record
  const times = {
    at: momentOf(recordedMs ?? wallMs),
    ...(recordedMs !== undefined && { since: momentOf(wallMs) }),
  }
  const filed = filing && {
    state: filing.state,
    protocol: filing.protocol,
    code: filing.code,
    client: filing.client,
    owner: filing.owner,
    at: momentOf(filing.wallMs),
  }
  return { id, from, to, count, kind, wasConfirmed, reason, client, owner, ...times, filed }
}

function momentOf(wallMs: number): string {
  return new Date(wallMs).toISOString()
}
