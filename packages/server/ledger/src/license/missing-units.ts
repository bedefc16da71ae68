import type { ResultOf } from '@tranca/protocol'
import type { MayUse } from '../contract.ts'
import { RECENT_MS, requestOfDenial } from './blocked.ts'
import type { Licenses } from './licenses.ts'
import { type Demand, isShort, type Purchase, PurchaseTrial } from './purchase-trial.ts'
import { waitingFor } from './waiting.ts'

type Missing = NonNullable<ResultOf<'license.denials'>['missing']>[number]

/**
 * The limit on the requests that one search for the smallest purchase replays, summed over its trials. A search that
 * reaches it may ask for more units than necessary.
 */
const REPLAYS_MAX = 50_000

/**
 * Returns the additional units that let in all users who were recently refused for a lack of units, if they return in
 * the order of their refusals. With one unit fewer of any product, one of them would still lack a unit.
 */
export function missingUnits(licenses: Licenses, nowMs: number, mayUse: MayUse): Missing[] {
  const demand = demandOf(licenses, nowMs, mayUse)
  if (demand.refused.length === 0) return []
  let trialsLeft = Math.max(4, Math.floor(REPLAYS_MAX / (demand.refused.length + demand.waiting.length)))
  const trialOf = (purchase: Purchase): PurchaseTrial => {
    trialsLeft -= 1
    return new PurchaseTrial(licenses, demand, purchase)
  }
  const purchase: Purchase = new Map()
  // A unit that was bought for one user may go to an earlier user in the next trial, so repeat until none is added.
  while (trialsLeft > 0 && trialOf(purchase).buyWhatIsLacking());
  let hasShrunk = true
  while (hasShrunk) {
    hasShrunk = false
    for (const [id, bought] of purchase) {
      let [tooFew, enough] = [-1, bought.units]
      // Most amounts are minimal already, so the bisection begins with one unit fewer.
      for (
        let units = enough - 1;
        units > tooFew && trialsLeft > 0;
        units = Math.floor((tooFew + enough) / 2)
      ) {
        if (trialOf(new Map(purchase).set(id, { ...bought, units })).letsAllIn()) enough = units
        else tooFew = units
      }
      hasShrunk ||= enough < bought.units
      purchase.set(id, { ...bought, units: enough })
    }
  }
  return [...purchase.values()].filter(({ units }) => units > 0)
}

/** Returns the requests that compete for new units. Homologation is left out, because nobody buys units for it. */
function demandOf(licenses: Licenses, nowMs: number, mayUse: MayUse): Demand {
  if (licenses.validity.refusal() !== undefined) return { refused: [], waiting: [] }
  const refused = licenses.denials.unserved(nowMs - RECENT_MS, mayUse).filter((denial) => {
    const asked = denial.installation === 'homologation' ? undefined : requestOfDenial(licenses, denial)
    if (asked === undefined || licenses.decide(asked, undefined)) return false
    const inKey = asked.pools.filter(({ listed }) => listed)
    return inKey.length === 0 || inKey.some((pool) => isShort(pool, asked))
  })
  const waiting = waitingFor(licenses).filter(({ asked }) => asked.session.installation !== 'homologation')
  return { refused, waiting: waiting.toSorted((a, b) => b.priority - a.priority) }
}
