// This module is the entry point for running a drill. It is separate from `internal.ts`, so that the processes that
// generate load for measurements do not import the health rules.
export { type Progress, runDrill } from './drill.ts'
export { DrillRefusedError, type Hindrance } from './preconditions.ts'
export type { FaultCommand } from './trials.ts'
