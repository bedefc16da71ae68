// The entry for running a drill. It is apart from `internal.ts`, so that the load processes of measurements do not load the health rules.
export { type Progress, runDrill } from './drill.ts'
export { DrillRefusedError, type Hindrance } from './preconditions.ts'
export type { FaultCommand } from './trials.ts'
