import { createHash } from 'node:crypto'
import type { LicenseRequest } from './asked.ts'
import { judge, unitsOfConsumer } from './judge.ts'
import type { Licenses } from './licenses.ts'
import type { LicenseWaiter, Pool } from './pool.ts'

// This file records the daily demand for license units that was not met. It is unknown how long a refused consumer
// would have worked, so the consumer counts as lacking units until it gets them or the day ends. With that many
// additional units, all consumers would have been served.

/**
 * Records, in today's usage row, the units that a refused or waiting request lacks. `waiter` is given if the request
 * waits.
 */
export function noteUnmet(licenses: Licenses, asked: LicenseRequest, waiter?: LicenseWaiter): void {
  const pool = poolToEnlarge(licenses, asked, waiter)
  const row = pool && licenses.days.open(pool)
  if (pool === undefined || row === undefined) return
  const consumer = consumerOf(pool, asked)
  const units = Math.max(1, asked.unitsOf(pool) - unitsOfConsumer(pool, asked))
  if (waiter === undefined || stableConsumerKey(pool, asked) !== undefined) {
    row.setLack(consumer, Math.max(units, row.lackOf(consumer)))
  } else {
    // Record the missing units under the waiting request's own id, and not under its consumer. Requests of one user
    // that wait at the same time are not retries, so their units must add up.
    row.setLack(consumer, 0)
    row.setLack(-waiter.order, units)
  }
  row.measure(pool)
  licenses.core.rows.mark(row)
}

/**
 * Moves the unmet demand of a request that leaves the queue to the request's consumer. The consumer counts as lacking
 * these units until it is served.
 */
export function noteWaitEnded({ days, core }: Licenses, { asked, order }: LicenseWaiter): void {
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

/**
 * Clears today's unmet demand of the request's consumer, in all pools that could serve the request, and marks its
 * refusals as served. Call it before the request gets its units from any of these pools.
 */
export function noteServed({ days, core, denials }: Licenses, asked: LicenseRequest): void {
  denials.noteServed(asked)
  for (const pool of asked.pools) {
    const row = days.find(pool)
    if (row === undefined || row.lackedUnits === 0) continue
    const consumer = consumerOf(pool, asked)
    if (row.lackOf(consumer) === 0) continue
    row.setLack(consumer, 0)
    core.rows.mark(row)
  }
}

/**
 * Updates today's usage row of each pool that has ever been used, and records the demand of the waiting requests. It
 * runs every hour and at each change of the license key. So a day without changes also gets a row, and requests that
 * have waited since yesterday count for today.
 */
export function noteDay(licenses: Licenses, waiting: readonly LicenseWaiter[]): void {
  for (const pool of licenses.catalog.poolList) if (pool.peaks.units > 0) licenses.days.measure(pool)
  for (const waiter of waiting) noteUnmet(licenses, waiter.asked, waiter)
}

/**
 * Returns the pool that would need more units to serve this request. Returns undefined if more units would not help,
 * because a rule or the license key blocks the request. A named-user product is the last choice, because its unit stays
 * with one person.
 */
function poolToEnlarge(
  { validity }: Licenses,
  asked: LicenseRequest,
  waiter: LicenseWaiter | undefined,
): Pool | undefined {
  if (validity.refusal() !== undefined) return undefined
  const short = asked.pools.filter((pool) => {
    const verdict = judge(pool, asked)
    const hasRoom = verdict === 'free' || verdict === 'reused'
    return verdict === 'exhausted' || (hasRoom && pool.queue.isBehind(pool, asked.priority, waiter))
  })
  return short.find(({ spec }) => spec.nature !== 'named') ?? short[0]
}

/**
 * Returns the key that identifies the request's consumer in this pool. Returns undefined if there is no such key, or if
 * it contains the session or the owner, because a retry may then have a different key.
 */
function stableConsumerKey(pool: Pool, asked: LicenseRequest): string | undefined {
  const isPassing = pool.spec.consumerKey.some((part) => part === 'session' || part === 'owner')
  return isPassing ? undefined : asked.keyIn(pool)
}

/** Returns a hash that identifies the consumer of a request, and is the same for all retries of that consumer. */
function consumerOf(pool: Pool, asked: LicenseRequest): number {
  const { user, host, isRequest } = asked.subject
  const person = user || `${host}\0${isRequest ? '' : asked.owner}`
  const name = stableConsumerKey(pool, asked) ?? `${asked.session.namespace}\0${person}`
  return Number.parseInt(createHash('sha256').update(name).digest('hex').slice(0, 12), 16)
}
