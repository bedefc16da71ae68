import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { PREFIX_LENGTH_MAX, RANGES_MAX } from '../limits.ts'
import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { checkReason } from '../session/end.ts'
import { type AuthorizedRange, withLocalRanges } from './authorized.ts'
import { checkOffset } from './definition.ts'
import { countBetween, isValue } from './digits.ts'
import { checkHandedOver, withClusters } from './hand-over.ts'
import type { CounterLookup } from './locate.ts'
import { locateOpenCounter } from './locate.ts'
import { toSafeCount } from './record-gap.ts'
import type { Sequences } from './sequences.ts'

// The operation `sequence.authorize`. An administrator enters the ranges of numbers that the tax authority has
// authorized for a counter. Numbers that were already issued are not affected.

const ATTACHMENT_LENGTH_MAX = 512

export const sequenceAuthorize: SessionCommand<'sequence.authorize', CounterLookup> = {
  look({ sequences, emergencies }, session, request) {
    const { owner, name, reason, ranges } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    const place = locateOpenCounter(sequences, session, request)
    if (!place.ok) return place
    const { kind, digits, reset, width } = place.spec
    if (kind !== 'gapless') return refuse('wrongKind', { name, kind, wanted: 'gapless' })
    if (digits !== 'decimal') return invalid('spec.digits', digits, expect('decimalRanges'))
    if (reset !== 'never') return invalid('spec.reset', reset, expect('neverReset'))
    const before = rangesAt(sequences, place)
    // A sequence that is bound to a database cannot get authorized ranges. In emergency mode, a program continues the
    // numbering from that database, which does not contain the ranges.
    const bad =
      emergencies.checkDatabase(name, place.sequenceKey, undefined) ??
      checkReason(reason) ??
      checkRanges(ranges, width) ??
      (ranges.some(hasDates) ? checkOffset(place.spec) : undefined)
    return bad ?? checkHandedOver(before, ranges, place.counter?.last) ?? place
  },

  take({ sequences, history }, session, { name, ranges, reason }, place) {
    const { sequenceKey, scopeKey, spec, counter } = place
    if (place.sequence === undefined) sequences.define(sequenceKey, spec)
    sequences.authorize(`${sequenceKey}\0${scopeKey}`, withClusters(rangesAt(sequences, place), ranges))
    const last = counter?.last ?? ''
    let left = 0n
    for (const { from, to, site } of withLocalRanges(ranges)) {
      if (site === undefined && to > last)
        left += countBetween(from > last ? from : last, to, 'decimal') - (from > last ? 0n : 1n)
    }
    const value = ranges
      .map(
        ({ prefix, from, to, site }) => `${prefix}${from}..${to}${site === undefined ? '' : ` at ${site}`}`,
      )
      .join(', ')
    history.write('sequence.authorized', {
      name,
      by: session.who,
      value: value.slice(0, 500),
      reason,
      namespace: session.namespace,
    })
    return { ok: true, value: { count: toSafeCount(left) } }
  },
}

function rangesAt(
  { authorized }: Sequences,
  { sequenceKey, scopeKey }: CounterLookup,
): readonly AuthorizedRange[] {
  return authorized.get(`${sequenceKey}\0${scopeKey}`)?.ranges ?? []
}

type Ranges = RequestOf<'sequence.authorize'>['ranges']

/** Returns false for a range that is always valid, as those that a center gives to its sites usually are. */
function hasDates({ validFrom, validUntil }: Ranges[number]): boolean {
  return validFrom !== '0000-01-01' || validUntil !== '9999-12-31'
}

function checkRanges(ranges: Ranges, width: number): Refusal | undefined {
  if (ranges.length > RANGES_MAX)
    return invalid('ranges', ranges.length, expect('rangesMax', { max: RANGES_MAX }))
  let before = ''
  for (const [at, { prefix, from, to, validFrom, validUntil, attachment }] of ranges.entries()) {
    const field = (name: string) => `ranges[${at}].${name}`
    const number = expect('decimal', { count: width })
    if (!isValue(from, 'decimal', width)) return invalid(field('from'), from, number)
    if (!isValue(to, 'decimal', width)) return invalid(field('to'), to, number)
    if (from <= before) return invalid(field('from'), from, expect('afterRange', { end: before }))
    if (to < from) return invalid(field('to'), to, expect('atLeast', { min: from }))
    if (!isDay(validFrom))
      return invalid(field('validFrom'), validFrom, expect('day', { example: '2026-11-21' }))
    if (!isDay(validUntil))
      return invalid(field('validUntil'), validUntil, expect('day', { example: '2026-11-21' }))
    if (validUntil < validFrom)
      return invalid(field('validUntil'), validUntil, expect('notBefore', { min: validFrom }))
    if (prefix.length > PREFIX_LENGTH_MAX) {
      return invalid(field('prefix'), prefix, expect('lengthUpTo', { max: PREFIX_LENGTH_MAX }))
    }
    if (attachment.length > ATTACHMENT_LENGTH_MAX) {
      return invalid(field('attachment'), attachment, expect('lengthUpTo', { max: ATTACHMENT_LENGTH_MAX }))
    }
    before = to
  }
  return undefined
}

function isDay(text: string): boolean {
  const [, month = 0, day = 0] = /^\d{4}-(\d\d)-(\d\d)$/.exec(text)?.map(Number) ?? []
  return month >= 1 && month <= 12 && day >= 1 && day <= 31
}
