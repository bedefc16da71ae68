import { nameKey } from '../names.ts'
import type { Read } from '../operation.ts'
import { type Authorization, type AuthorizedRange, rangeOf } from './authorized.ts'
import { countBetween, successor } from './digits.ts'
import { scopeKeyOf, unknownSequence } from './locate.ts'
import { periodOf } from './period.ts'
import { toSafeCount } from './record-gap.ts'
import type { Counter } from './sequence.ts'

/**
 * The read `sequence.ranges` lists a counter's authorized ranges with their state, the count of numbers left, and a
 * forecast of the day on which the current range runs out.
 */
export const sequenceRanges: Read<'sequence.ranges'> = (
  { sequences, licenses },
  { name, scope },
  namespace,
) => {
  const sequence = sequences.table.get(nameKey(namespace, name))
  if (sequence === undefined) return unknownSequence(sequences, namespace, name)
  const scopeKey = scopeKeyOf(sequences, sequence, scope, '')
  const authorization = sequences.authorized.get(`${sequence.key}\0${scopeKey}`)
  if (authorization === undefined) return { ok: true, value: { ranges: [] } }
  const nowMs = licenses.validity.nowMs()
  const dayAt = (ms: number) => periodOf(ms, sequence.spec.utcOffsetMinutes, 'day')
  const counter = sequence.counters.get(scopeKey)
  const next = counter === undefined ? '' : (successor(counter.last, 'decimal') ?? '~')
  let isCurrent = true
  const ranges = authorization.ranges.map((one) => {
    const { cluster, ...range } = one
    if (range.site !== undefined) {
      const isOffered = cluster === undefined && licenses.sites.find(range.site) !== undefined
      return { ...range, state: isOffered ? ('offered' as const) : ('atSite' as const), left: 0 }
    }
    const left = leftOf(range, next, counter)
    const isOver = range.validUntil < dayAt(nowMs)
    if (isOver) return { ...range, state: 'expired' as const, left: 0 }
    if (left === 0) return { ...range, state: 'used' as const, left }
    if (!isCurrent || range.validFrom > dayAt(nowMs)) return { ...range, state: 'coming' as const, left }
    isCurrent = false
    const endMs = runsOutMs(authorization, one, { counter, left, nowMs })
    const forecast = endMs === undefined ? {} : { runsOutOn: dayAt(endMs) }
    return { ...range, state: 'current' as const, left, ...forecast }
  })
  return { ok: true, value: { ranges } }
}

function leftOf({ from, to }: AuthorizedRange, next: string, counter: Counter | undefined): number {
  const fresh = next > to ? 0 : toSafeCount(countBetween(next > from ? next : from, to, 'decimal'))
  let back = 0
  for (const [first, last] of counter?.free.ranges() ?? []) {
    const [begin, end] = [first > from ? first : from, last < to ? last : to]
    if (begin <= end) back += Number(countBetween(begin, end, 'decimal'))
  }
  return fresh + back
}

const FORECAST_MS_MAX = 20 * 366 * 86_400_000

/**
 * Estimates the time at which an authorized range runs out, from the average rate since its first number was issued.
 * Returns undefined if there is too little data, or if that time is more than 20 years away.
 */
function runsOutMs(
  authorization: Authorization,
  range: AuthorizedRange,
  { counter, left, nowMs }: { counter: Counter | undefined; left: number; nowMs: number },
): number | undefined {
  const { begun } = authorization
  if (counter === undefined || begun === undefined || rangeOf(authorization, begun.value) !== range)
    return undefined
  const issued = Number(countBetween(begun.value, counter.last, 'decimal')) - 1
  const elapsedMs = nowMs - begun.wallMs
  if (issued < 1 || elapsedMs <= 0) return undefined
  const leftMs = Math.floor((left * elapsedMs) / issued)
  return leftMs > FORECAST_MS_MAX ? undefined : nowMs + leftMs
}
