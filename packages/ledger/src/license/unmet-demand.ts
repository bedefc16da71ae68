import { createHash } from 'node:crypto'
import { DAILY_USE_LEVEL } from '../levels.ts'
import type { Asked } from './asked.ts'
import { judge, unitsHad } from './judge.ts'
import type { Licenses } from './licenses.ts'
import type { LicenseCaller, Pool } from './pool.ts'

// Nobody knows how long a refused consumer would have worked. So it counts until it gets a unit or the day ends: with that many
// units more, everybody would have been served.

/** A request is refused, or waits as `waiter`. */
export function noteUnmet(licenses: Licenses, asked: Asked, waiter?: LicenseCaller): void {
  const pool = poolToEnlarge(licenses, asked, waiter)
  const row = pool && licenses.days.open(pool)
  if (pool === undefined || row === undefined) return
  const consumer = consumerOf(pool, asked)
  const units = Math.max(1, asked.unitsOf(pool) - unitsHad(pool, asked))
  if (waiter === undefined || lastingKey(pool, asked) !== undefined) {
    row.setLack(consumer, Math.max(units, row.lackOf(consumer)))
  } else {
    // Requests that wait at the same time are no repeated attempts.
    row.setLack(consumer, 0)
    row.setLack(-waiter.order, units)
  }
  row.measure(pool)
  licenses.core.rows.mark(row)
}

/** A request leaves the queue. Its consumer lacks the units until it is served. */
export function noteWaitEnded({ days, core }: Licenses, { asked, order }: LicenseCaller): void {
  for (const pool of asked.pools) {
    const row = days.find(pool)
    const units = row?.lackOf(-order) ?? 0
    if (row === undefined || units === 0) continue
    const consumer = consumerOf(pool, asked)
    row.setLack(-order, 0)
    row.setLack(consumer, Math.max(units, row.lackOf(consumer)))
    core.rows.mark(row)
  }
}

/** Before a request gets its units, from whichever product of its list. */
export function noteServed({ days, core }: Licenses, asked: Asked): void {
  for (const pool of asked.pools) {
    const row = days.find(pool)
    if (row === undefined || row.lackedUnits === 0) continue
    const consumer = consumerOf(pool, asked)
    if (row.lackOf(consumer) === 0) continue
    row.setLack(consumer, 0)
    core.rows.mark(row)
  }
}

/** Hourly, and with each key: a quiet day is known too, and requests may wait since yesterday. */
export function noteDay(licenses: Licenses, waiting: readonly LicenseCaller[]): void {
  for (const pool of licenses.catalog.poolList) if (pool.peaks.units > 0) licenses.days.measure(pool)
  for (const waiter of waiting) noteUnmet(licenses, waiter.asked, waiter)
}

/** Undefined: a rule or the key is in the way. A named unit stays with one person, so it is the last choice. */
function poolToEnlarge(
  { core, validity }: Licenses,
  asked: Asked,
  waiter: LicenseCaller | undefined,
): Pool | undefined {
  if (core.level < DAILY_USE_LEVEL || validity.refusal() !== undefined) return undefined
  const short = asked.pools.filter((pool) => {
    const verdict = judge(pool, asked)
    const hasRoom = verdict === 'free' || verdict === 'reused'
    return verdict === 'exhausted' || (hasRoom && pool.queue.isBehind(pool, asked.priority, waiter))
  })
  return short.find(({ spec }) => spec.nature !== 'named') ?? short[0]
}

/** The consumer key, unless the next attempt may come with another one. */
function lastingKey(pool: Pool, asked: Asked): string | undefined {
  const isPassing = pool.spec.consumerKey.some((part) => part === 'session' || part === 'owner')
  return isPassing ? undefined : asked.keyIn(pool)
}

/** The same number for all attempts of one consumer. */
function consumerOf(pool: Pool, asked: Asked): number {
  const { user, host, isRequest } = asked.subject
  const person = user || `${host}\0${isRequest ? '' : asked.owner}`
  const name = lastingKey(pool, asked) ?? `${asked.session.namespace}\0${person}`
  return Number.parseInt(createHash('sha256').update(name).digest('hex').slice(0, 12), 16)
}
