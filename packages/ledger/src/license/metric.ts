import { expect } from '@tranca/messages'
import { TENANT_LEVEL } from '../levels.ts'
import { METRIC_MAX, METRIC_SOURCES_MAX } from '../limits.ts'
import { withoutBlankEnds } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { isText, isWhole, TEXT_EXPECTED } from './checkout.ts'
import type { Licenses } from './licenses.ts'
import { withReport } from './metric-reports.ts'
import type { Pool } from './pool.ts'

// license.metric: any number of users, but no more items than the contract allows. Each company has its own value, and
// the sum counts. What would raise the sum above its limit is refused; what lowers it is always taken, even if it stays
// above. A value carries the moment at which it was counted, so a report that comes late or twice changes nothing.

/** How far a report may be ahead of the leader's clock: a value from next year would hide all others until then. */
const AHEAD_MS_MAX = 86_400_000

interface Looked extends Found {
  readonly pool: Pool
  readonly company: string
  readonly atMs: number
  /** The company's value from now on. */
  readonly value: number
  readonly sum: number
}

export const licenseMetric: SessionCommand<'license.metric', Looked> = {
  look({ licenses, core }, session, { product, value, ...more }) {
    if (!isWhole(value, 0, METRIC_MAX))
      return invalid('value', value, expect('range', { min: 0, max: METRIC_MAX }))
    const pool = licenses.catalog.pool(product, session.installation)
    if (pool === undefined || (licenses.isStrict && !pool.listed))
      return refuse('unknownProduct', { product })
    const { nature, metric } = pool.spec
    if (nature !== 'onDemand') return refuse('wrongNature', { product, nature, expected: 'onDemand' })
    // Members of the version before do not see these two fields.
    const { company: given = '', atMs = core.wallMs } = licenses.isStrict ? more : {}
    const company = isText(given) ? withoutBlankEnds(given) : given
    const bad = checkSource(licenses, pool, company, atMs)
    if (bad !== undefined) return bad
    const known = pool.metrics.get(company)
    if (known !== undefined && known.atMs > atMs) {
      return { ok: true, pool, company, atMs: known.atMs, value: known.value, sum: pool.metric }
    }
    const sum = company === '' ? value : sumOf(pool, company) + value
    const limit = pool.metricMax
    if (sum <= limit || sum <= pool.metric) return { ok: true, pool, company, atMs, value, sum }
    return refuse('metricExceeded', { product, metric, value: pool.metric, wanted: sum, limit })
  },

  take({ licenses, core }, session, request, { pool, company, atMs, value, sum }) {
    const limit = pool.metricMax
    const known = pool.metrics.get(company)
    const knowsTenants = core.level >= TENANT_LEVEL
    if (knowsTenants || (licenses.isStrict && (known?.value !== value || known.atMs !== atMs))) {
      const { who: by, namespace } = session
      const report = { value: request.value, atMs: request.atMs ?? core.wallMs, by, namespace }
      // The first company that reports ends the value for all of them together.
      if (company !== '') pool.metrics.delete('')
      pool.metrics.set(company, knowsTenants ? withReport(known, report) : { value, atMs, by })
      core.rows.mark(pool)
    }
    if (sum !== pool.metric) {
      pool.metric = sum
      core.rows.mark(pool)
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

/** What companies have reported counts while the key has the product, also if a key in between did not have it. */
export function followMetric({ isStrict, tally }: Licenses, pool: Pool): void {
  if (!isStrict || pool.metrics.size === 0) return
  const metric = pool.listed ? sumOf(pool) : 0
  if (metric === pool.metric) return
  pool.metric = metric
  tally.measure(pool)
}

/** Of all companies but one. */
function sumOf({ metrics }: Pool, except?: string): number {
  let sum = 0
  for (const [company, { value }] of metrics) {
    // Before a company reports for itself, there is one value for all together.
    if (except === undefined || (company !== except && company !== '')) sum += value
  }
  return sum
}
