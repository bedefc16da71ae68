import type { Column, Listing } from '@tranca/web/server'
import type { Grant, Usage, UsageBy } from '../readings.ts'
import { rowId } from '../row-id.ts'

/** Use by one product, feature, user, company or hour. */
export interface UsageRow extends Usage {
  readonly id: string
  readonly unitHours: number
  /** Units in use now. */
  readonly inUse: number
}

/** Use of one product by one company. */
export interface CompanyUse extends UsageRow {
  readonly company: string
  /** The product's id, or 0 if the request belongs to no product of the contract. */
  readonly product: number
}

const amounts = {
  unitHours: { of: ({ unitHours }) => unitHours },
  checkouts: { of: ({ checkouts }) => checkouts },
  denied: { of: ({ denied }) => denied },
} satisfies Record<string, Column<Pick<UsageRow, 'unitHours' | 'checkouts' | 'denied'>>>

export const usage: Listing<UsageRow> = {
  key: ({ id }) => id,
  sort: '-unitHours',
  columns: {
    key: { of: ({ key, name }) => name || key, also: ({ key }) => key },
    inUse: { of: ({ inUse }) => inUse },
    peak: { of: ({ peak }) => peak },
    ...amounts,
  },
}

export const companies: Listing<CompanyUse> = {
  key: ({ id }) => id,
  sort: '-unitHours',
  columns: {
    company: { of: ({ company }) => company },
    product: { of: ({ name, product }) => name || product, also: ({ product }) => String(product) },
    inUse: { of: ({ inUse }) => inUse },
    ...amounts,
  },
}

export function usageRows(
  rows: readonly Usage[],
  by: UsageBy,
  grants: readonly Grant[],
): readonly UsageRow[] {
  const inUse = new Map<string, number>()
  for (const grant of grants) {
    const key = keyOf(grant, by)
    // Only grants in use count. The others share a unit, and have not taken another one.
    if (grant.status === 'inUse') inUse.set(key, (inUse.get(key) ?? 0) + grant.units)
  }
  return rows.map((row) => ({
    ...row,
    ...(by === 'feature' && { name: featureName(row) }),
    id: rowId(row.key),
    inUse: inUse.get(row.key) ?? 0,
    unitHours: unitHoursOf(row),
  }))
}

/** Returns a name such as `reports (Web service)`, because a feature has one row for each product that it has used. */
function featureName({ key, name }: Usage): string {
  const [feature, product] = key.split('/')
  return `${feature} (${name || product})`
}

function keyOf(grant: Grant, by: UsageBy): string {
  if (by === 'hour') return ''
  if (by === 'feature') return `${grant.feature}/${grant.product}`
  return by === 'companyProduct' ? `${grant.company}/${grant.product}` : String(grant[by])
}

/** Returns the use in unit hours, rounded to one decimal. */
export function unitHoursOf({ unitMs }: Pick<Usage, 'unitMs'>): number {
  return Math.round(unitMs / 360_000) / 10
}

/** Splits each row's key into company and product. A company's name may contain slashes, but a product's id cannot. */
export function companyUses(rows: readonly Usage[], grants: readonly Grant[]): readonly CompanyUse[] {
  return usageRows(rows, 'companyProduct', grants).map((row) => {
    const end = row.key.lastIndexOf('/')
    return { ...row, company: row.key.slice(0, end), product: Number(row.key.slice(end + 1)) }
  })
}
