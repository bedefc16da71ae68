export { Histogram, type HistogramData, type Quantiles } from './histogram.ts'
export type * from './report.ts'
export { lockName, SCOPE, sequenceSpecs, type TaskClient, tasks } from './tasks.ts'
export { reasonText, verdictText } from './texts.ts'
