import { diffKeys, type LicenseKey } from '@tranca/license-key'
import type { ResultOf } from '@tranca/protocol'
import { followLapses } from './lapses.ts'
import type { Licenses } from './licenses.ts'
import { followMetric } from './metric.ts'
import { INSTALLATIONS, type Pool } from './pool.ts'
import { type ProductSpec, specOf } from './product-spec.ts'
import { noteDay } from './unmet-demand.ts'
import { joinQueues, leaveQueues, waitingFor } from './waiting.ts'

export type Changes = Pick<
  ResultOf<'key.installed'>,
  'added' | 'removed' | 'changed' | 'reducedBelowUse' | 'quantities'
>

/**
 * Creates, updates and removes pools so that they match a license key, and returns what has changed.
 *
 * @param sinceMs the calendar time from which the key applies, if that was before now
 */
export function replaceCatalog(licenses: Licenses, key: LicenseKey, sinceMs?: number): Changes {
  followLapses(licenses)
  const { core } = licenses
  const added: number[] = []
  const removed: number[] = []
  const changed: number[] = []
  const reducedBelowUse: Changes['reducedBelowUse'][number][] = []
  const waiting = leaveQueues(licenses)
  const wanted = new Set<number>()
  for (const product of key.products) {
    const spec = specOf(product)
    wanted.add(spec.id)
    const before = licenses.catalog.pool(spec.id, 'production')
    if (before?.listed !== true) added.push(spec.id)
    else if (JSON.stringify(before.spec) !== JSON.stringify(spec)) changed.push(spec.id)
    for (const installation of INSTALLATIONS) {
      const pool = licenses.catalog.openPool(spec, installation)
      pool.listed = true
      if (pool.spec.nature !== spec.nature) changeNature(licenses, pool, spec)
      else pool.setSpec(spec)
      core.rows.mark(pool)
    }
  }
  for (const pool of licenses.catalog.poolList) {
    if (wanted.has(pool.product)) continue
    if (pool.listed && pool.installation === 'production') removed.push(pool.product)
    pool.listed = false
    core.rows.mark(pool)
    // Keep the pool of a removed product while it is in use or has metric reports. A later license key may have the
    // product again, and companies report only when their values change.
    if (pool.isNeeded || pool.metrics.size > 0) continue
    licenses.catalog.pools.delete(pool.id)
    core.rows.remove(pool)
  }
  licenses.catalog.read(key)
  licenses.bindSessions()
  licenses.respellGrants()
  for (const pool of licenses.catalog.poolList) {
    licenses.refit(pool)
    followMetric(licenses, pool)
    if (pool.used <= pool.inForce) continue
    const { product, installation, used } = pool
    reducedBelowUse.push({ product, installation, used, total: pool.listed ? pool.total : 0 })
  }
  followLapses(licenses, sinceMs)
  joinQueues(licenses, waiting)
  noteDay(licenses, waitingFor(licenses))
  return {
    added: added.sort(byNumber),
    removed: removed.sort(byNumber),
    changed: changed.sort(byNumber),
    reducedBelowUse,
  }
}

/**
 * Changes what a pool counts (its nature, such as concurrent users or named users) to that of the new product settings.
 * Units that were assigned to named users become available to all users.
 */
function changeNature({ seats, tally }: Licenses, pool: Pool, spec: ProductSpec): void {
  const wasNamed = pool.spec.nature === 'named'
  tally.leaveOut(pool)
  pool.setSpec(spec)
  tally.include(pool)
  if (wasNamed) seats.forgetNames(pool)
  tally.measure(pool)
}

/**
 * Returns the changes that a license key with a future first day will cause. The key is compared with the key before
 * it, and with the units in use today.
 */
export function laterChanges({ catalog }: Licenses, before: LicenseKey, key: LicenseKey): Changes {
  const diff = diffKeys(
    before,
    key,
    catalog.poolList.filter(({ isCounted }) => isCounted),
  )
  return {
    added: diff.added.map(({ id }) => id).sort(byNumber),
    removed: diff.removed.map(({ id }) => id).sort(byNumber),
    changed: [...new Set(diff.changed.map(({ product }) => product))].sort(byNumber),
    reducedBelowUse: diff.reducedBelowUse.map(({ product, installation, used, inForce: total }) => {
      return { product, installation, used, total }
    }),
  }
}

function byNumber(a: number, b: number): number {
  return a - b
}
