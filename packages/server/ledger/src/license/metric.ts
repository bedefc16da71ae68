import { expect } from '@tranca/messages'
import { METRIC_MAX, METRIC_SOURCES_MAX } from '../limits.ts'
import { withoutBlankEnds } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { isText, isWhole, TEXT_EXPECTED } from './checkout.ts'
import type { Licenses } from './licenses.ts'
import { withReport } from './metric-reports.ts'
import type { Pool } from './pool.ts'

// `license.metric` reports the metric (such as the number of employees) of an on-demand product. Such a product allows
// any number of users, but the contract limits the metric. Each company reports its own value, and the limit applies to
// the sum. A report that would raise the sum above the limit is refused. A report that lowers the sum is accepted even
// if the sum stays above the limit. Each value has the time of its measurement, so a late or repeated report does not
// change the sum.

/**
 * The limit on how far the time of a metric report may be ahead of the leader's clock. The latest report counts, so a
 * report dated next year would hide all others until then.
 */
const AHEAD_MS_MAX = 86_400_000

interface Looked extends Found {
  readonly pool: Pool
  readonly company: string
  /** The value of the company's metric after this request. */
  readonly value: number
  readonly sum: number
}

export const licenseMetric: SessionCommand<'license.metric', Looked> = {
  look({ licenses, core }, session, { product, value, ...more }) {
    if (!isWhole(value, 0, METRIC_MAX))
      return invalid('value', value, expect('range', { min: 0, max: METRIC_MAX }))
    const pool = licenses.catalog.pool(product, session.installation)
    if (pool === undefined || !pool.listed) return refuse('unknownProduct', { product })
    const { nature, metric } = pool.spec
    if (nature !== 'onDemand') return refuse('wrongNature', { product, nature, expected: 'onDemand' })
    const { company: given = '', atMs = core.wallMs } = more
    const company = isText(given) ? withoutBlankEnds(given) : given
    const bad = checkSource(licenses, pool, company, atMs)
    if (bad !== undefined) return bad
    const known = pool.metrics.get(company)
    if (known !== undefined && known.atMs > atMs) {
      return { ok: true, pool, company, value: known.value, sum: pool.metric }
    }
    const sum = company === '' ? value : sumOf(pool, company) + value
    const limit = pool.metricMax
    if (sum <= limit || sum <= pool.metric) return { ok: true, pool, company, value, sum }
    return refuse('metricExceeded', { product, metric, value: pool.metric, wanted: sum, limit })
  },

  take({ licenses, core }, session, request, { pool, company, value, sum }) {
    const limit = pool.metricMax
    const known = pool.metrics.get(company)
    const { who: by, namespace } = session
    const report = { value: request.value, atMs: request.atMs ?? core.wallMs, by, namespace }
    // The first report for a single company deletes the combined value for all companies, which is stored under the
    // empty name.
    if (company !== '') pool.metrics.delete('')
    pool.metrics.set(company, withReport(known, report))
    core.rows.mark(pool)
    if (sum !== pool.metric) {
      pool.metric = sum
      core.emitValue('license.metric', session.namespace, pool.label, session.id, '', String(sum))
      licenses.waiters.touchLine(pool)
      licenses.tally.measure(pool)
    }
    return { ok: true, value: { value, limit, exceeded: sum > limit, sum } }
  },
}

function checkSource({ core }: Licenses, pool: Pool, company: string, atMs: number): Refusal | undefined {
  if (!isText(company)) return invalid('company', typeof company, TEXT_EXPECTED)
  const latestMs = core.wallMs + AHEAD_MS_MAX
  if (!isWhole(atMs, 0, latestMs)) return invalid('atMs', atMs, expect('instantUpTo', { max: latestMs }))
  const { metrics } = pool
  if (company === '' && metrics.size > 0 && !metrics.has('')) {
    return invalid('company', company, expect('company'))
  }
  if (!metrics.has(company) && metrics.size >= METRIC_SOURCES_MAX) {
    return refuse('namesExceeded', { product: pool.product, max: METRIC_SOURCES_MAX })
  }
  return undefined
}

/**
 * Recomputes the pool's metric after a change of the license key: the sum of the companies' reports if the key has the
 * product, and 0 if not. So the reports count again when a later key brings the product back.
 */
export function followMetric({ tally }: Licenses, pool: Pool): void {
  if (pool.metrics.size === 0) return
  const metric = pool.listed ? sumOf(pool) : 0
  if (metric === pool.metric) return
  pool.metric = metric
  tally.measure(pool)
}

/** Returns the sum of the metric values that the companies have reported, without the company `except`. */
function sumOf({ metrics }: Pool, except?: string): number {
  let sum = 0
  for (const [company, { value }] of metrics) {
    // The empty name holds one combined value for all companies. Leave it out when a single company is reporting,
    // because that report replaces the combined value.
    if (except === undefined || (company !== except && company !== '')) sum += value
  }
  return sum
}
