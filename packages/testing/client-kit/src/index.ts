/**
 * Clients in any language as processes that take requests as lines of JSON, and a cluster that misbehaves for them.
 *
 * @example
 * const driver = new Driver('python3 packages/client-python/test/driver.py')
 * await driver.ask('open', { addresses: ['127.0.0.1:5555'], namespace: 'demo', client: 'py', ttlMs: 30_000 })
 * await driver.ask('lock.acquire', { owner: 'u1', locks: [{ name: 'SA1' }], waitMs: 0 })
 * await driver.end()
 *
 * const reports = await runClient('python3 packages/client-python/test/driver.py')
 */
export { Driver, describeOutcome, type Outcome } from './driver.ts'
export { RudeGateways } from './http/rude-gateways.ts'
export { kitFeature, kitKey } from './license.ts'
export { playNested } from './programs/nested/play.ts'
export { type ProgramStage, play } from './programs/play.ts'
export type { Program } from './programs/program.ts'
export { runPrograms } from './programs/run.ts'
export { programCount, searchNested, searchPrograms } from './programs/search.ts'
export { exampleKey, exampleOf, exampleProduct } from './readme.ts'
export { type Report, type RunOptions, runClient, runHttpClient } from './run.ts'
