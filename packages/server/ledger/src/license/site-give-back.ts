import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'
import type { DelegatedUnit } from './delegated.ts'
import { uncoveredLoans } from './loan-end.ts'

// `site.giveBack` runs on a site (a cluster that leases license units from a central cluster). It gives up leased units
// before their lease ends.

export const siteGiveBack: SessionCommand<'site.giveBack'> = {
  look: () => READY,
  take({ licenses, history }, session, { units, all, returns, calendarMs }) {
    const { catalog, delegated } = licenses
    const freeOf = (product: number) => {
      const pool = catalog.pool(product, 'production')
      return pool === undefined ? Number.POSITIVE_INFINITY : pool.total - pool.used
    }
    const isNeeded = (going: readonly DelegatedUnit[]) => {
      const pool = catalog.pool(going[0]!.product, 'production')
      if (pool === undefined || pool.borrowed === 0) return false
      return uncoveredLoans(licenses, pool, going) > uncoveredLoans(licenses, pool)
    }
    const count = all ? delegated.giveUpAll(returns, calendarMs) : delegated.giveBack(units, freeOf, isNeeded)
    if (count > 0) history.record('site.gaveBack', session, { value: String(count) })
    return { ok: true, value: { count } }
  },
}
