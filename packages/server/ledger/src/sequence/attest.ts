import { createHash } from 'node:crypto'
import { expect } from '@tranca/messages'
import { prefixOf } from '@tranca/protocol/internal'
import { byCodeUnits, isOwner, nameOf, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { countBetween } from './digits.ts'
import { locateCounter, scopeOf } from './locate.ts'
import { toSafeCount } from './record-gap.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { checkPeriod } from './settle.ts'

// The operation `sequence.attest`. The ledger writes a report on the numbers of one counter for an auditor. The ledger
// stores the report's digest, so any later change to the report file can be detected.

/** The maximum length of an audit report, in characters. A report of this length fits into one protocol frame. */
const REPORT_LENGTH_MAX = 500_000

interface Looked extends Found {
  readonly report: string
}

export const sequenceAttest: SessionCommand<'sequence.attest', Looked> = {
  look({ sequences, core }, session, request) {
    const { owner, name } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    const place = locateCounter(sequences, session, request)
    if (!place.ok) return place
    const bad = checkPeriod(place, request) ?? core.namespaces.check(session.namespace, 'reports')
    if (bad !== undefined) return bad
    if (place.counter === undefined) return invalid('scope', name, expect('usedCounter'))
    const max = REPORT_LENGTH_MAX
    const least = leastLengthOf(place.counter) + sequences.databases.lostOf(place.counter).length * 80
    if (least > max) return refuse('reportTooLong', { name, length: least, max })
    const report = reportOf(place.counter, sequences, core)
    const { length } = report
    return length > max ? refuse('reportTooLong', { name, length, max }) : { ok: true, report }
  },

  take({ sequences }, session, { name }, { report }) {
    const digest = createHash('sha256').update(report).digest('hex')
    sequences.attested.add(digest, name, session)
    return { ok: true, value: { report, digest } }
  },
}

/**
 * Estimates the minimum length of a counter's audit report. With this estimate, a report that is much too long is
 * refused before it is built, because building it would block every member.
 */
function leastLengthOf({ gaps, free, reserved, inDoubt }: Counter): number {
  return gaps.length * 200 + free.rangeCount * 45 + reserved.size * 9 + inDoubt * 100
}

/**
 * Builds the audit report of a counter as JSON text. The same ledger state always gives the same bytes, except for the
 * time of the report.
 */
function reportOf(
  counter: Counter,
  { doubts, databases }: Sequences,
  { wallMs, index }: Readonly<Record<'wallMs' | 'index', number>>,
): string {
  const { sequence, last, free, reserved } = counter
  const { start, digits } = sequence.spec
  const prefix = prefixOf(sequence.spec, scopeOf(counter))
  const from = start <= last ? start : last
  const inDoubt = doubts.of(counter)
  const records = counter.gaps.map(({ id, record }) => {
    const { from: first, to, count, kind, reason, client, owner, filing, wasConfirmed } = record
    const filed = filing && { state: filing.state, protocol: filing.protocol, code: filing.code }
    return {
      id,
      from: first,
      to,
      count,
      declaredToAuthority: filing?.state === 'accepted',
      kind,
      wasConfirmed,
      reason,
      client,
      owner,
      at: new Date(record.recordedMs ?? record.wallMs).toISOString(),
      ...(record.recordedMs !== undefined && { since: new Date(record.wallMs).toISOString() }),
      filed,
    }
  })
  const isUsed = ({ filed }: (typeof records)[number]) => filed?.state === 'used'
  const [used, gaps] = [records.filter(isUsed), records.filter((one) => !isUsed(one))]
  const gapCount = gaps.reduce((sum, { count }) => sum + count, 0)
  const issued = toSafeCount(countBetween(from, last, digits))
  const open = free.size + reserved.size + inDoubt.length
  const missing = databases
    .lostOf(counter)
    .sort((a, b) => byCodeUnits(a.from, b.from) || a.database - b.database)
    .map(({ from, to, database }) => ({
      from,
      to,
      count: toSafeCount(countBetween(from, to, digits)),
      database,
    }))
  const report = {
    report: 'tranca numbers 1',
    sequence: nameOf(sequence.key),
    scope: scopeOf(counter),
    at: new Date(wallMs).toISOString(),
    index,
    prefix,
    from,
    to: last,
    numbers: issued,
    // The count of confirmed numbers also includes the numbers that were in use before the cluster took over the
    // counter.
    confirmed: Math.max(0, issued - gapCount - open),
    // `missing` lists the confirmed numbers whose rows a database has lost. These numbers still count as confirmed in
    // the audit report. An empty list is left out.
    ...(missing.length > 0 && { missing }),
    gaps,
    ...(used.length > 0 && {
      used: used.map(({ id, from, to, count, filed }) => ({ id, from, to, count, filed })),
    }),
    inDoubt: inDoubt
      .sort((a, b) => a.id - b.id)
      .map(({ value, document, client, sinceMs }) => ({
        value,
        document,
        client,
        at: new Date(sinceMs).toISOString(),
      })),
    reserved: Array.from(reserved.values(), ({ value }) => value).sort(),
    free: [...free.ranges()].map(([first, to]) => ({ from: first, to })),
  }
  return `${JSON.stringify(report, undefined, 2)}\n`
}
