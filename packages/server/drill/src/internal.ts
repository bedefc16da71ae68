export { Histogram, type HistogramData, type Quantiles } from './histogram.ts'
export type * from './report.ts'
