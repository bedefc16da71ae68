import type { ResultOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import { cachedWhenSlow } from './rested.ts'

/**
 * Counts the problems between a central cluster and its sites (clusters that borrow license units from it): leases that
 * a site has not renewed in time, and invoice numbers that both clusters have issued or may issue. The counts appear in
 * the metrics and in the health report.
 */
export class SiteReport {
  readonly #check: () => ResultOf<'site.check'>

  constructor({ environment: { clock }, ledger, metrics }: NodeContext) {
    this.#check = cachedWhenSlow(clock, () => {
      const answer = ledger().query({ op: 'site.check' }, undefined, clock.wallMs())
      return answer.ok ? answer.value : { leases: [], conflicts: [] }
    })
    metrics.gauge(
      'tranca_site_leases_late',
      'Leases of sites that were not renewed in time, or have ended',
      () => this.lateLeases,
    )
    metrics.gauge(
      'tranca_site_number_conflicts',
      'Counters whose numbers a site and its center have issued twice, or may issue twice',
      () => this.#check().conflicts.length,
    )
  }

  get siteDuplicates(): number {
    return this.#check().conflicts.filter(({ kind }) => kind === 'twice' || kind === 'next').length
  }

  get lateLeases(): number {
    return this.#check().leases.filter(({ kind }) => kind === 'late' || kind === 'ended').length
  }
}
