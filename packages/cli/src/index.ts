/**
 * The `tranca` command line as a function, and its exit codes.
 *
 * ```ts
 * import { processIo, run } from 'tranca'
 *
 * process.exitCode = await run(['status', '--output', 'json'], processIo())
 * ```
 *
 * A cluster of real processes for programs and tests: `@tranca/dev-cluster`.
 */
export type { TextSink } from '@tranca/tool/program'
export { type ExitCode, exitCodes } from './exit-codes.ts'
export { type Io, processIo } from './io.ts'
export { createProgram } from './program.ts'
export type { ProgramOptions } from './program-frame.ts'
export { run } from './run.ts'
