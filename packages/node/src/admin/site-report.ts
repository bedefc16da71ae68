import type { ResultOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import { rested } from './rested.ts'

/** Counts what is wrong between a center and its sites, for the metrics and the verdict. */
export class SiteReport {
  readonly #check: () => ResultOf<'site.check'>

  constructor({ environment: { clock }, ledger, metrics }: NodeContext) {
    this.#check = rested(clock, () => {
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
