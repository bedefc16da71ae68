import { addDays, type Day, isDay } from './calendar.ts'
import type { LicenseKey, Product } from './license.ts'

// A key holds extra units in the `capacity` of their product, as `"extra.2026-12-15.2027-01-15": 2`. A cluster refuses
// a key with an unknown field, but it accepts any capacity. So the vendor can give the same key to every cluster.

/** Units that production has in addition, on these days and those between them. */
export interface ExtraUnits {
  readonly quantity: number
  readonly validFrom: Day
  readonly validUntil: Day
}

export function extraUnitsOf({ capacity = {} }: Pick<Product, 'capacity'>): readonly ExtraUnits[] {
  return Object.entries(capacity).flatMap(([name, quantity]) => {
    const days = daysOf(name)
    return days === undefined ? [] : [{ quantity, ...days }]
  })
}

/** The product with these extra units instead of its own. */
export function withExtraUnits(product: Product, extras: readonly ExtraUnits[]): Product {
  const { capacity: before = {}, ...rest } = product
  const capacity = new Map(Object.entries(before).filter(([name]) => daysOf(name) === undefined))
  for (const { quantity, validFrom, validUntil } of extras) {
    const name = `extra.${validFrom}.${validUntil}`
    if (quantity > 0) capacity.set(name, (capacity.get(name) ?? 0) + quantity)
  }
  return capacity.size === 0 ? rest : { ...rest, capacity: Object.fromEntries(capacity) }
}

export function extraUnitsOn(extras: readonly ExtraUnits[], day: Day): number {
  return extras
    .filter(({ validFrom, validUntil }) => validFrom <= day && day <= validUntil)
    .reduce((sum, { quantity }) => sum + quantity, 0)
}

/** The days, after the first day of a key, that have other extra units than the day before. The earliest comes first. */
export function changeDaysOf({ products, validFrom, validUntil }: LicenseKey): readonly Day[] {
  const days = products.flatMap(extraUnitsOf).flatMap((each) => [each.validFrom, addDays(each.validUntil, 1)])
  return [...new Set(days)].filter((day) => day > validFrom && day <= validUntil).sort()
}

/** The product with the extra units of a day added to its quantity. */
export function productOn(product: Product, day: Day): Product {
  const { nature, quantity, distribution } = product
  const extra = extraUnitsOn(extraUnitsOf(product), day)
  if (extra === 0 || nature === 'enabling') return product
  return {
    ...product,
    quantity: quantity + extra,
    ...(distribution && { distribution: { ...distribution, production: distribution.production + extra } }),
  }
}

function daysOf(name: string): Omit<ExtraUnits, 'quantity'> | undefined {
  const [kind, validFrom, validUntil, more] = name.split('.')
  const isExtra = kind === 'extra' && more === undefined && isDay(validFrom) && isDay(validUntil)
  return isExtra ? { validFrom, validUntil } : undefined
}
