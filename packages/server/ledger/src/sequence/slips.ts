import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { withScope } from '@tranca/protocol/internal'
import { NUMBER_GUARDS_LEVEL } from '../levels.ts'
import { nameKey, nameOf, namespaceOf } from '../names.ts'
import { invalid, type Refusal, refuse } from '../result.ts'
import { countBetween, isValue } from './digits.ts'
import { type CounterLookup, scopeOf } from './locate.ts'
import { isOfEarlierPeriod } from './seeds.ts'
import type { Counter, Sequence } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { caseVariants, spellingsOf } from './spellings.ts'

// A slip in a draw, such as a branch that is undefined, would begin a second counter at 1, and issue every number again.
// This file refuses the draws that look like such a slip. Only counters that have had a used number are held against a draw.

const NAMES_SHOWN_MAX = 5
/** The number of periods of one company and branch that a check looks at. */
const PERIODS_MAX = 64
const FIELDS = ['company', 'branch'] as const
/** What a missing value becomes when JavaScript, Java or Python turns it into a text. */
const NOTHING = /^(undefined|null|None|NaN|\[object Object\])$/

export type Draw = Pick<RequestOf<'sequence.next'>, 'name' | 'scope' | 'spec' | 'seedIfAbsent' | 'omitted'>

/** Returns the refusal for a draw that would issue a number twice, or with a prefix that its program did not ask for. */
export function checkSlips(sequences: Sequences, place: CounterLookup, draw: Draw): Refusal | undefined {
  if (sequences.core.level < NUMBER_GUARDS_LEVEL) return undefined
  const first = place.counter === undefined ? checkFirstDraw(sequences, place, draw) : undefined
  return first ?? checkPrefixOfDraw(sequences, place, draw)
}

function checkFirstDraw(sequences: Sequences, place: CounterLookup, draw: Draw): Refusal | undefined {
  const { sequence, spec } = place
  const isSeeded = draw.seedIfAbsent !== undefined
  const scope = scopeOf(place)
  const { company, branch } = scope
  const isKnown =
    sequence !== undefined && countersOf(sequences, sequence, company, branch).some(hasUsedNumber)
  if (isKnown || sequences.authorized.has(`${place.sequenceKey}\0${place.scopeKey}`)) return undefined
  const missing = FIELDS.find((field) => NOTHING.test(scope[field]))
  if (missing !== undefined) return invalid(`scope.${missing}`, scope[missing], expect('realScope'))
  const { omitted = [] } = draw
  const printed = omitted.find((field) => spec.hasScopePrefix && spec.prefix.includes(`{${field}}`))
  if (printed !== undefined)
    return invalid(`scope.${printed}`, scope[printed], expect('scopeOfPrefix', { prefix: spec.prefix }))
  if (sequence === undefined || sequence.counters.size === 0)
    return isSeeded ? undefined : checkSequenceName(sequences, place)
  const own = sequences.counters.take(`${sequence.key}\0${company}\0`, '', PERIODS_MAX)
  // A seed does not excuse an omitted field, because programs pass their seed with every draw.
  for (const field of omitted) {
    const isOwn = field === 'branch' && own.some(hasUsedNumber)
    const having = usedCountersWith(isOwn ? own : sequence.counters.values(), field)
    if (having.length > 0)
      return invalid(`scope.${field}`, scope[field], expect('scopeOfCounters', { counters: namesOf(having) }))
  }
  if (isSeeded) return undefined
  const nearest = sequence.counters.size === 1 ? [...sequence.counters.values()] : own
  // The draw may be that of a new branch, so libraries of 0.6.0, which send no `omitted`, are not refused.
  if (draw.omitted !== undefined && nearest.length === 1 && isImportedWithout(nearest[0]!, scope))
    return invalid('scope', `${company}/${branch}`, expect('scopeOfImport'))
  const similar = spellingsOf(company)
    .filter((one) => sequences.counters.lastBelow(`${sequence.key}\0${one}`) !== undefined)
    .flatMap((one) => spellingsOf(branch).flatMap((other) => countersOf(sequences, sequence, one, other)))
    .filter(hasUsedNumber)
  if (similar.length === 0) return undefined
  const field = scopeOf(similar[0]!).company === company ? 'branch' : 'company'
  return invalid(`scope.${field}`, scope[field], expect('sameSpelling', { names: namesOf(similar) }))
}

function checkSequenceName({ table }: Sequences, { sequenceKey }: CounterLookup): Refusal | undefined {
  const [namespace, name] = [namespaceOf(sequenceKey), nameOf(sequenceKey)]
  const isBeginning = (text: string) => table.take(nameKey(namespace, text), '', 1).length > 0
  const similar = new Set(spellingsOf(name).flatMap((one) => caseVariants(one, isBeginning)))
  const used = [...similar].filter((one) =>
    table.get(nameKey(namespace, one))?.counters.values().some(hasUsedNumber),
  )
  if (used.length === 0) return undefined
  return invalid('name', name, expect('sameSpelling', { names: used.slice(0, NAMES_SHOWN_MAX).join(', ') }))
}

/**
 * Refuses a stated prefix that is not the sequence's, unless the company and branch have issued numbers already. A program
 * that is still being replaced may state a prefix that the sequence had before.
 */
function checkPrefixOfDraw(
  sequences: Sequences,
  place: CounterLookup,
  { spec, omitted }: Draw,
): Refusal | undefined {
  const { sequence } = place
  const want = spec?.prefix ?? ''
  // Only a library that sends `omitted` leaves the prefix empty if its program has stated none.
  if (omitted === undefined || sequence === undefined || want === '' || want === sequence.spec.prefix)
    return undefined
  if (want === withScope(sequence.spec, scopeOf(place)).prefix) return undefined
  if (sequence.formerPrefixes.includes(want) || sequence.pastPrefixes.includes(want)) return undefined
  if (sequences.authorized.has(`${place.sequenceKey}\0${place.scopeKey}`)) return undefined
  const { company, branch } = scopeOf(place)
  const hasIssued = (counter: Counter) => counter.jumpedFrom !== '' && hasUsedNumber(counter)
  if (place.counter !== undefined && hasIssued(place.counter)) return undefined
  if (countersOf(sequences, sequence, company, branch).some(hasIssued)) return undefined
  return invalid(
    'spec.prefix',
    want,
    expect('prefixOfSequence', {
      prefix: sequence.spec.prefix,
      name: nameOf(sequence.key),
      namespace: namespaceOf(sequence.key),
    }),
  )
}

/**
 * Returns true if the seed of a draw shows that documents have numbers which the counter is still going to issue. That
 * is known only of a counter that has begun without a seed.
 */
export function isSeedLate(
  sequences: Sequences,
  place: CounterLookup,
  { scope, seedIfAbsent: seed, omitted }: Draw,
): boolean {
  const { counter, spec } = place
  // A library that does not send `omitted` also sends other values than the largest used number as a seed.
  if (counter?.isUnseeded !== true || omitted === undefined || seed === undefined || seed <= counter.last)
    return false
  return (
    isValue(seed, spec.digits, spec.width) &&
    (Boolean(scope.period) || !isOfEarlierPeriod(sequences, place, seed))
  )
}

/** Refuses a late seed that lacks its zeros, or has a prefix or separators. Such a seed would otherwise be ignored. */
export function checkLateSeedForm(
  sequences: Sequences,
  place: CounterLookup,
  draw: Draw,
): Refusal | undefined {
  const { seedIfAbsent: seed } = draw
  const { digits, width } = place.spec
  if (seed === undefined || seed.length === width) return undefined
  const bare = digits === 'decimal' ? seed.replace(/^\D+|[.,](?=\d{3})/g, '') : seed
  const meant = bare.trim().slice(-width).padStart(width, '0')
  return isSeedLate(sequences, place, { ...draw, seedIfAbsent: meant })
    ? refuse('badSeed', { seed, digits, width })
    : undefined
}

export function lateSeed(place: CounterLookup, { name, seedIfAbsent: seed }: Draw): Refusal {
  const counter = { namespace: namespaceOf(place.sequenceKey), name, ...scopeOf(place) }
  return invalid(
    'seedIfAbsent',
    seed,
    expect('seedInTime', { ...counter, last: place.counter!.last, seed: seed! }),
  )
}

/** Returns false if the counter has begun at the sequence's start, and all of its numbers have come back. */
export function hasUsedNumber({ first, last, free, sequence }: Counter): boolean {
  const { start, digits } = sequence.spec
  return first !== start || last < start || BigInt(free.size) < countBetween(first, last, digits)
}

/** Returns the counters of one company and branch, in its earliest periods and its latest. */
function countersOf({ counters }: Sequences, { key }: Sequence, company: string, branch: string): Counter[] {
  const parent = `${key}\0${company}\0${branch}`
  const latest = counters.lastBelow(parent)
  return latest === undefined ? [] : [latest, ...counters.take(`${parent}\0`, '', PERIODS_MAX)]
}

/** Returns the counters that have a used number. Returns none if one of them has an empty `field`. */
function usedCountersWith(counters: Iterable<Counter>, field: 'company' | 'branch'): Counter[] {
  const found: Counter[] = []
  for (const counter of counters) {
    if (!hasUsedNumber(counter)) continue
    if (scopeOf(counter)[field] === '') return []
    found.push(counter)
  }
  return found
}

/** Returns true if the counter was imported, has issued nothing since, and would match `scope` but for an empty company or branch. */
function isImportedWithout(counter: Counter, scope: Record<(typeof FIELDS)[number], string>): boolean {
  const own = scopeOf(counter)
  const isUntouched = counter.jumpedFrom === '' && hasUsedNumber(counter)
  return isUntouched && FIELDS.every((field) => own[field] === '' || own[field] === scope[field])
}

/** Lists the companies and branches of counters. They are sorted, because members may know them in different orders. */
function namesOf(counters: readonly Counter[]): string {
  const names = [
    ...new Set(counters.map(scopeOf).map(({ company, branch }) => `${company}/${branch}`)),
  ].sort()
  return names.slice(0, NAMES_SHOWN_MAX).join(', ') + (names.length > NAMES_SHOWN_MAX ? ', ...' : '')
}
