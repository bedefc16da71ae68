import { setTimeout as delay } from 'node:timers/promises'
import { RefusedError } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import { passing } from '@tranca/client/internal'
import type { Evidence } from './types.ts'

/**
 * The number of polls, and the pause between them, while waiting for a job that the cluster runs on all counters of a
 * namespace, as after a restore. The total is five minutes; such a job handles a million counters in about one minute.
 */
const JOB_WAIT = { times: 1_200, ms: 250 }

/**
 * Waits until the cluster has finished any job that stops, copies or releases all counters of the namespace, as after a
 * restore. Then returns the cluster's evidence about the numbers that a restore has lost in that namespace.
 *
 * @throws RefusedError `namespaceBusy` if the job has not finished after five minutes
 */
export async function whenIdle(session: Requester): Promise<Evidence> {
  const { namespace } = session
  for (let times = 0; times < JOB_WAIT.times; times += 1) {
    const found = await session
      .request({ op: 'sequence.evidence', namespace })
      .catch(passing('namespaceBusy'))
    if (!(found instanceof Error) && found.isReleasing !== true) return found
    await delay(JOB_WAIT.ms)
  }
  throw new RefusedError('sequence.evidence', 'namespaceBusy', { namespace })
}
