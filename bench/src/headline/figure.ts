import { median } from '@tranca/testbed/median'

/** One row of the headline table. */
export interface Figure {
  readonly title: string
  readonly unit: 'ms' | 'MiB' | 'a second'
  readonly value: number
  /** The smallest and the largest measurement, if the value is their median. */
  readonly spread?: readonly [number, number]
  /** What it is compared with, in the same run. With `isLowerBound`, the true value is larger. */
  readonly beside: { readonly name: string; readonly value: number; readonly isLowerBound?: boolean }
}

export type Measured = Pick<Figure, 'value' | 'spread'>

export function medianWithSpread(values: readonly number[]): Measured {
  return { value: median(values), spread: [Math.min(...values), Math.max(...values)] }
}

export interface PartOptions {
  /** The directory for clusters and built programs. */
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

/** Rows that belong together. `measure` leaves no process behind. */
export interface Part {
  readonly title: string
  readonly measure: (options: PartOptions) => Promise<Figure[]>
}
