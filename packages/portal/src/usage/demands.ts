import type { UsageDay } from '@tranca/license-key'
import { HOMOLOGATION_USE } from '@tranca/license-key/internal'
import type { Catalog } from '@tranca/vendor'
import type { ContractItem, Demand, InstallationType } from '../api/index.ts'
import { demandOf, type HourUse, lackingOf } from './demand.ts'
import { featureUses } from './features.ts'
import { withIdleUnits } from './idle-units.ts'

const HOUR_MS = 3_600_000

/** One day of one product in one installation. */
export interface StoredUse
  extends Required<Pick<UsageDay, 'day' | 'product' | 'peak' | 'denied' | 'causes' | 'features'>> {
  readonly hours: NonNullable<UsageDay['hours']> | null
  readonly type: InstallationType
  readonly utcOffsetMinutes: number
}

/** Splits a row in two if its cluster has reported homologation sessions separately. */
export function withHomologationApart<Row extends StoredUse>(row: Row): readonly Row[] {
  const { [HOMOLOGATION_USE]: apart, ...features } = row.features
  if (apart === undefined) return [row]
  return [
    { ...row, features },
    { ...row, ...apart, type: 'homologation', causes: {}, hours: null, features: {} },
  ]
}

/** The units that refused users and machines lacked: in each hour, and at most on this day. */
export function lackingUnits(row: StoredUse): { readonly hours: readonly number[]; readonly day: number } {
  const users = lackingOf(row)
  const hours = (row.hours?.denied ?? []).map((units) => (users === 0 ? 0 : units))
  return { hours, day: Math.max(users, ...hours) }
}

/**
 * What a customer would need of each product. Only units that the contract counts make demand, so homologation stands apart.
 *
 * @param contracted the products of all of the customer's contracts
 */
export function demandsOf(
  rows: readonly StoredUse[],
  contracted: readonly ContractItem[],
  catalog: Catalog,
): readonly Demand[] {
  const uses = new Map<number, { readonly counted: ProductUse; readonly homologation: ProductUse }>()
  const products = new Map(catalog.products.map((product) => [product.id, product]))
  for (const row of rows.flatMap(withHomologationApart)) {
    const use = uses.getOrInsertComputed(row.product, () => ({
      counted: new ProductUse(),
      homologation: new ProductUse(),
    }))
    use[row.type === 'homologation' ? 'homologation' : 'counted'].add(row)
  }
  const demands = [...uses].map(([product, { counted, homologation }]) => {
    const of = {
      product,
      name: products.get(product)?.name ?? String(product),
      contracted: contracted.reduce(
        (sum, { id, quantity = 0 }) => (id === product ? sum + quantity : sum),
        0,
      ),
    }
    const features = featureUses(counted.features, catalog)
    const { peak, denied } = homologation.demand(of)
    return {
      ...counted.demand(of),
      ...(features.length > 0 && { features }),
      ...(peak + denied > 0 && { homologation: { peak, denied } }),
    }
  })
  return withIdleUnits(demands, contracted, catalog)
}

/** Adds up the rows of one product. */
class ProductUse {
  readonly #causes: Record<string, number> = {}
  readonly #days = new Map<string, HourUse>()
  readonly #hours = new Map<string, HourUse>()
  #refusedUsers = 0
  readonly features: StoredUse['features'][] = []

  add(row: StoredUse): void {
    const { day, peak, causes, hours, features, utcOffsetMinutes } = row
    const users = lackingOf(row)
    const lacking = lackingUnits(row)
    this.#refusedUsers += users
    this.features.push(features)
    add(this.#days, day, { day, peak, denied: lacking.day })
    for (const [cause, count] of Object.entries(causes)) {
      this.#causes[cause] = (this.#causes[cause] ?? 0) + count
    }
    if (hours === null) return add(this.#hours, day, { day, peak, denied: users })
    for (const [at, units] of hours.peaks.entries()) {
      const local = new Date(Date.parse(day) + at * HOUR_MS + utcOffsetMinutes * 60_000).toISOString()
      const when = { day: local.slice(0, 10), hour: Number(local.slice(11, 13)) }
      add(this.#hours, local.slice(0, 13), { ...when, peak: units, denied: lacking.hours[at] ?? 0 })
    }
  }

  demand(of: Pick<Demand, 'product' | 'name' | 'contracted'>): Demand {
    const days = [...this.#days.values()].sort((a, b) => (a.day < b.day ? -1 : 1))
    const demand = demandOf({ ...of, causes: this.#causes }, days, [...this.#hours.values()])
    return { ...demand, denied: this.#refusedUsers }
  }
}

function add(sums: Map<string, HourUse>, key: string, { peak, denied, ...when }: HourUse): void {
  const before = sums.get(key)
  sums.set(key, { ...when, peak: peak + (before?.peak ?? 0), denied: denied + (before?.denied ?? 0) })
}
