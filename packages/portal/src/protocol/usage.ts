import { dayOf, type UsageDay } from '@tranca/license-key'
import { catalogOf } from '../contracts/catalog.ts'
import type { InstallationRow } from '../installations/state.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'

const DAY_MS = 86_400_000
const KEPT_DAYS = 400

/**
 * Stores the usage that a cluster sends. A repeated row replaces the old one. Rows of future or very old days, and of products
 * that the catalog does not have, are left out, so nobody can fill the store.
 */
export async function keepUsage(
  { now }: Service,
  tx: Tx,
  { id }: InstallationRow,
  usage: readonly UsageDay[],
): Promise<void> {
  if (usage.length === 0) return
  const { products } = await catalogOf(tx)
  const known = new Set(products.map((product) => product.id))
  const [first, last] = [dayOf(now() - KEPT_DAYS * DAY_MS, 0), dayOf(now() + DAY_MS, 0)]
  const rows = new Map(
    usage
      .filter(({ day, product }) => day >= first && day <= last && known.has(product))
      .map(({ causes = {}, hours, features = {}, ...row }) => [
        `${row.day} ${row.product}`,
        {
          installation: id,
          ...row,
          causes: json(causes),
          hours: hours === undefined ? null : json(hours),
          features: json(features),
        },
      ]),
  )
  if (rows.size === 0) return
  await tx
    .insertInto('usage')
    .values([...rows.values()])
    .onConflict((conflict) =>
      conflict.columns(['installation', 'day', 'product']).doUpdateSet((e) => ({
        unitMs: e.ref('excluded.unitMs'),
        checkouts: e.ref('excluded.checkouts'),
        peak: e.ref('excluded.peak'),
        denied: e.ref('excluded.denied'),
        causes: e.ref('excluded.causes'),
        hours: e.ref('excluded.hours'),
        features: e.ref('excluded.features'),
      })),
    )
    .execute()
}
