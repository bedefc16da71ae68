import perfHooks, { createHistogram, type RecordableHistogram } from 'node:perf_hooks'

/** The count of the recorded times, and their mean, percentiles and maximum in milliseconds. */
export interface Quantiles {
  readonly count: number
  readonly meanMs: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

/** A histogram in the form that is sent between processes. */
export interface HistogramData {
  readonly bytes: Uint8Array
  readonly maxUs: number
}

// `export` and `importHistogram` need Node 26.9, and are missing in @types/node. Only the benchmarks call them.
type Exportable = RecordableHistogram & { export(): Uint8Array }
const importing = perfHooks as unknown as { importHistogram(bytes: Uint8Array): RecordableHistogram }

const VALUE_MAX_US = 0x7fff_ffff

/** A histogram of times, with three significant digits and an exact maximum. Its size does not grow. */
export class Histogram {
  readonly #us = createHistogram({ highest: VALUE_MAX_US }) as Exportable
  #maxUs = 0

  get count(): number {
    return this.#us.count
  }

  record(ms: number): void {
    const us = Math.min(VALUE_MAX_US, Math.max(1, Math.round(ms * 1_000)))
    this.#us.record(us)
    this.#maxUs = Math.max(this.#maxUs, us)
  }

  add({ bytes, maxUs }: HistogramData): void {
    this.#us.add(importing.importHistogram(bytes))
    this.#maxUs = Math.max(this.#maxUs, maxUs)
  }

  data(): HistogramData {
    return { bytes: this.#us.export(), maxUs: this.#maxUs }
  }

  /** Returns the statistics of the recorded times. All fields except `count` are NaN if the histogram is empty. */
  quantiles(): Quantiles {
    const { count, mean } = this.#us
    // Node rounds a percentile's rank to the nearest value. Rounding up gives a time that this share has really kept.
    const us = (share: number) => this.#us.percentile((100 * Math.ceil(share * count)) / count)
    const at = (share: number) => (count === 0 ? Number.NaN : Math.min(us(share), this.#maxUs) / 1_000)
    return { count, meanMs: mean / 1_000, p50Ms: at(0.5), p99Ms: at(0.99), p999Ms: at(0.999), maxMs: at(1) }
  }
}
