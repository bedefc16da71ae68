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
  /** 0: what was asked for belongs to no product of the contract. */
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
    // Those who share a unit have not taken another one.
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

/** `reports (Web service)`: a feature has a row for each product that it has used. */
function featureName({ key, name }: Usage): string {
  const [feature, product] = key.split('/')
  return `${feature} (${name || product})`
}

function keyOf(grant: Grant, by: UsageBy): string {
  if (by === 'hour') return ''
  if (by === 'feature') return `${grant.feature}/${grant.product}`
  return by === 'companyProduct' ? `${grant.company}/${grant.product}` : String(grant[by])
}

/** With one decimal. */
export function unitHoursOf({ unitMs }: Pick<Usage, 'unitMs'>): number {
  return Math.round(unitMs / 360_000) / 10
}

/** The name of a company may have slashes, and the number of a product has none. */
export function companyUses(rows: readonly Usage[], grants: readonly Grant[]): readonly CompanyUse[] {
  return usageRows(rows, 'companyProduct', grants).map((row) => {
    const end = row.key.lastIndexOf('/')
    return { ...row, company: row.key.slice(0, end), product: Number(row.key.slice(end + 1)) }
  })
}
