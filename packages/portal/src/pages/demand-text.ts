import type { Demand } from '../api/index.ts'
import type { Wording } from './history-text.ts'

/** Sorts products by need: first those with refusals, then those whose use comes closest to the contract. */
export function mostNeeded(products: readonly Demand[]): readonly Demand[] {
  const share = ({ peak, contracted }: Demand): number => (contracted === 0 ? 0 : peak / contracted)
  return products.toSorted((a, b) => b.denied - a.denied || share(b) - share(a))
}

/** The idle units of a product's advice, as one list: `3 × Full user`. */
export const idleText = ({ idle = [] }: Demand): string =>
  idle.map(({ units, name }) => `${units} × ${name}`).join(', ')

/** Whether the units of a product are enough, and what to do if not. */
export function forecastText(demand: Demand, { texts, format }: Pick<Wording, 'texts' | 'format'>): string {
  const words = texts.usage
  const { contracted, neededFor99, shortage, fullOn, idle, homologation } = demand
  const parts = [
    shortage === undefined
      ? ''
      : words.shortage(
          format.calendarDay(shortage.since),
          format.number(shortage.units),
          words.weekdays[shortage.weekday]!,
          shortage.hour,
        ),
    shortage === undefined && neededFor99 > contracted
      ? words.short(format.number(neededFor99 - contracted))
      : '',
    idle === undefined ? '' : words.moveFirst(idleText(demand)),
    fullOn !== undefined && neededFor99 <= contracted ? words.full(format.calendarDay(fullOn)) : '',
  ].filter((part) => part !== '')
  const apart =
    homologation && words.homologation(format.number(homologation.peak), format.number(homologation.denied))
  return [parts.join(' ') || words.enough, apart ?? ''].join(' ').trim()
}
