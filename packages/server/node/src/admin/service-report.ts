import type { Ledger } from '@tranca/ledger'
import type { Stop } from '@tranca/ledger/internal'
import type { FindingRound } from '../environment/evaluator.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership } from '../replica/replica.ts'
import { ELECTION_MS_MAX, services, stateOf } from './service-state.ts'
import { SiteReport } from './site-report.ts'

const METRIC_VALUES = { works: 0, partly: 1, stopped: 2 } as const

/**
 * Reports the facts from which the health check decides which services (numbers, locks, licenses) are stopped: which
 * requests this leader refuses, or how long this member has had no leader.
 */
export class ServiceReport implements Part {
  readonly #context: NodeContext
  readonly #sites: SiteReport
  #leaderLostMs: number | undefined
  /** True if the last health check found that the cluster refuses a license to every user who asks for one. */
  #refusesEverybody = false

  constructor(context: NodeContext) {
    this.#context = context
    this.#sites = new SiteReport(context)
    const { environment, ledger, metrics } = context
    this.#leaderLostMs = environment.clock.nowMs()
    metrics.gauge('tranca_counters_held', 'Counters that issue nothing since a restore', () => {
      return ledger().counts().held
    })
    metrics.gaugeBy(
      'tranca_service_stopped',
      '0: works, 1: stopped for some, 2: stopped for all. Only at the leader, and at a member that has none',
      ['service'],
      () => {
        const isLeaderless = (this.#leaderlessMs() ?? 0) >= ELECTION_MS_MAX
        const stops = isLeaderless ? stopsOfAll('noLeader') : this.#stops()
        if (stops === undefined) return []
        const all = this.#refusesEverybody ? [...stops, { service: 'licenses', isTotal: false }] : stops
        return services.map((service) => [
          { service },
          METRIC_VALUES[stateOf(all.filter((stop) => stop.service === service))],
        ])
      },
    )
  }

  leadershipChanged({ leader }: Leadership): void {
    if (leader === 0) this.#leaderLostMs ??= this.#context.environment.clock.nowMs()
    else this.#leaderLostMs = undefined
    this.#refusesEverybody = false
  }

  evaluated({ findings }: FindingRound): void {
    this.#refusesEverybody = findings.some(({ code }) => code === 'everybodyRefused')
  }

  status(): object {
    const leaderlessMs = this.#leaderlessMs()
    return leaderlessMs === undefined ? this.health() : { leaderlessMs }
  }

  health(): object {
    const stops = this.#stops()?.map(withoutNames)
    if (stops === undefined) return {}
    const { lateLeases, siteDuplicates } = this.#sites
    const refused = this.#refusedUsers()
    return {
      service: {
        hasKey: this.#context.ledger().licenses.hasKey,
        stops,
        ...(refused && { refusedUsers: refused.figures }),
        ...(lateLeases > 0 && { lateLeases }),
        ...(siteDuplicates > 0 && { siteDuplicates }),
      },
    }
  }

  examine(): object {
    const stops = this.#stops()
    if (stops === undefined) return {}
    const refused = this.#refusedUsers()
    return { stops, ...(refused && { refusedPrograms: refused.programs }) }
  }

  #refusedUsers(): ReturnType<Ledger['refusedUsers']> {
    const { environment, ledger } = this.#context
    return ledger().refusedUsers(environment.clock.wallMs())
  }

  #leaderlessMs(): number | undefined {
    const lostMs = this.#leaderLostMs
    return lostMs === undefined ? undefined : Math.round(this.#context.environment.clock.nowMs() - lostMs)
  }

  #stops(): Stop[] | undefined {
    const { environment, ledger, replica, storage } = this.#context
    if (!replica()?.isServing) return undefined
    return storage.status === 'full' ? stopsOfAll('diskFull') : ledger().stops(environment.clock.wallMs())
  }
}

function stopsOfAll(cause: string): Stop[] {
  return services.map((service) => ({ service, cause, isTotal: true }))
}

function withoutNames({ counters: _counters, products: _products, clients: _clients, ...stop }: Stop): Stop {
  return stop
}
