import { NAMESPACE, type Target } from './cluster.ts'
import type { Job } from './job.ts'
import { Load, type LoadPool, type Measured } from './load.ts'

/** A fixed work for the cluster. Its rate shows the cost of something else. */
const PROBE: Job = { work: 'lock', clients: 64, shape: 'connections' }

export interface ProbeOptions {
  readonly target: Target
  readonly pool: LoadPool
  readonly warmSeconds: number
  readonly seconds: number
}

/**
 * 64 clients acquire and release locks.
 *
 * @param look called when the recording begins and when it ends
 */
export async function probe(
  { target, pool, seconds, warmSeconds }: ProbeOptions,
  look: () => void = () => undefined,
): Promise<Measured> {
  const load = await Load.open(PROBE, {
    addresses: target.addresses,
    tls: target.tls,
    namespace: NAMESPACE,
    pool,
  })
  try {
    return await load.run({ warmMs: warmSeconds * 1_000, recordMs: seconds * 1_000, look })
  } finally {
    await load.close()
  }
}
