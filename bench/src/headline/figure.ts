/** One row of the headline table. */
export interface Figure {
  readonly title: string
  readonly unit: 'ms' | 'MiB' | 'a second'
  readonly value: number
  /** What it is compared with, in the same run. With `isLowerBound`, the true value is larger. */
  readonly beside: { readonly name: string; readonly value: number; readonly isLowerBound?: boolean }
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
