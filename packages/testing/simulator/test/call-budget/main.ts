// Prints the product's function calls for each operation, as JSON. Native code and garbage collection do not show.
import { Session } from 'node:inspector/promises'

const WARM_ROUNDS = 3
const ROUNDS = 20

const inspector = new Session()
inspector.connect()
await inspector.post('Profiler.enable')
await inspector.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false })
// Only code that is compiled from here on is counted.
const { CLIENTS, operations, startLoad } = await import('./load.ts')

/** The calls since the last time. Members and clients share the package `protocol`, so it has its own count. */
async function takeCalls(): Promise<Record<string, number>> {
  const calls = { members: 0, protocol: 0, client: 0 }
  for (const { url, functions } of (await inspector.post('Profiler.takePreciseCoverage')).result) {
    const name = /\/packages\/(?:server\/|shared\/)?([\w-]+)\/dist\/src\//.exec(url)?.[1]
    // The simulator draws its random numbers from `tool`.
    if (name === undefined || name === 'tool') continue
    const part = name === 'client' || name === 'protocol' ? name : 'members'
    for (const { ranges } of functions) calls[part] += ranges[0]!.count
  }
  return calls
}

const counts: Record<string, number> = {}
for (const [name, operation] of Object.entries(operations)) {
  const repeat = await startLoad(operation)
  await repeat(WARM_ROUNDS)
  await takeCalls()
  await repeat(ROUNDS)
  for (const [part, calls] of Object.entries(await takeCalls()))
    counts[`${name}: ${part}`] = Math.round(calls / ROUNDS / CLIENTS)
}
console.log(JSON.stringify(counts, undefined, 2))
