import type { Admin } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import {
  gatherFacts,
  listNamespaces,
  namespacesInUse,
  planSettlement,
  type SettlementFacts,
  type SettlementPlan,
} from '@tranca/settlement'
import type { CounterRow, NamespaceSummary, OpenRow } from '../../api/numbers.ts'
import {
  allCounters,
  allDoubts,
  allGaps,
  allReconciliations,
  type Gap,
  namespacesOf,
  withReconciliations,
} from '../names.ts'
import { type Lost, withBalances } from './balance.ts'
import { openRows } from './open-rows.ts'
import { lastNumbersOf } from './plan-view.ts'

/** The limit on the names that a field suggests. Any other name can be typed. */
const NAMES_MAX = 200

export interface NumbersState {
  readonly namespaces: readonly NamespaceSummary[]
  readonly open: readonly OpenRow[]
  readonly gaps: readonly Gap[]
  readonly counters: readonly CounterRow[]
}

/** All that the page Numbers shows. It is read together, so that its parts agree. */
export async function readNumbers(admin: Admin, isTenant: boolean): Promise<NumbersState> {
  const request = admin.request.bind(admin) as Requester['request']
  const plans: SettlementPlan[] = []
  const namespaces: NamespaceSummary[] = []
  const lost: Lost[][] = []
  const all: SettlementFacts[] = []
  for (const namespace of await (isTenant ? namespacesOf(admin) : listNamespaces(admin, 'default')))
    all.push(await gatherFacts({ namespace, request }))
  for (const facts of namespacesInUse(all)) {
    const { namespace } = facts
    const plan = planSettlement(facts, {})
    const { steps, open, needs } = plan
    if (facts.names.length + steps.length + open.length === 0) continue
    plans.push(plan)
    namespaces.push({
      namespace,
      steps: steps.length,
      lastNumbers: lastNumbersOf(plan),
      open: open.length,
      names: facts.names.slice(0, NAMES_MAX),
      needs,
    })
    lost.push(
      facts.databases.flatMap(({ missing }) =>
        missing.flatMap((range) => (range.inDoubt ? [] : { ...range, namespace })),
      ),
    )
  }
  const counters = withReconciliations(await allCounters(admin), await allReconciliations(admin))
  const gaps = await allGaps(admin, counters)
  return {
    namespaces,
    gaps,
    open: openRows(plans, await allDoubts(admin), gaps, Date.now()),
    counters: withBalances(counters, gaps, lost.flat(), plans),
  }
}
