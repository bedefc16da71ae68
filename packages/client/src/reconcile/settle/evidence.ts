import { RefusedError } from '../../errors.ts'
import { SETTLE_LEVEL } from '../../levels.ts'
import { delay, wallNow } from '../../real-time.ts'
import { passing } from '../release.ts'
import type { Requester } from '../types.ts'
import type { Evidence } from './types.ts'

/**
 * A company and branch that no real counter has. A lookup with this scope shows whether the cluster currently allows
 * new counters.
 */
const UNUSED_SCOPE = { company: '#new', branch: '#new' }

/**
 * The number of polls, and the pause between them, while waiting for a job that the cluster runs on all counters of a
 * namespace, as after a restore. The total is five minutes; such a job handles a million counters in about one minute.
 */
const JOB_WAIT = { times: 1_200, ms: 250 }

/**
 * Reads the cluster's evidence about the numbers that a restore has lost in the session's namespace. Waits first if the
 * cluster is running a job on the counters of that namespace.
 */
export async function readEvidence(session: Requester): Promise<Evidence> {
  return (await whenIdle(session)) ?? fromOlderMembers(session)
}

/**
 * Waits until the cluster has finished any job that stops, copies or releases all counters of the namespace, as after a
 * restore. Then returns the result of `sequence.evidence`. Returns undefined if the members are too old to have that
 * operation and such jobs.
 *
 * @throws RefusedError `namespaceBusy` if the job has not finished after five minutes
 */
export async function whenIdle(session: Requester): Promise<Evidence | undefined> {
  const { namespace } = session
  for (let times = 0; times < JOB_WAIT.times; times += 1) {
    const found = await session
      .request({ op: 'sequence.evidence', namespace })
      .catch(passing('unknownOperation', 'namespaceBusy'))
    if (found instanceof RefusedError && found.code === 'unknownOperation') return undefined
    if (!(found instanceof Error) && found.isReleasing !== true) return found
    await delay(JOB_WAIT.ms)
  }
  throw new RefusedError('sequence.evidence', 'namespaceBusy', { namespace })
}

async function fromOlderMembers(session: Requester): Promise<Evidence> {
  const { namespace } = session
  const none = { nowMs: wallNow(), isClosed: false, refused: [], floors: [], uses: [], tables: [] }
  const { checkDue, restoredMs } = await session.request({
    op: 'sequence.inDoubt',
    namespace,
    database: 1,
    limit: 1,
  })
  if (checkDue === undefined) return { ...none, level: SETTLE_LEVEL - 1 }
  const known = { ...none, level: SETTLE_LEVEL, ...(restoredMs !== undefined && { heldMs: restoredMs }) }
  const [any] = (await session.request({ op: 'sequence.list', namespace, limit: 1 })).sequences
  if (any === undefined) return { ...known, isClosed: restoredMs !== undefined }
  const about = { namespace, name: any.name, scope: UNUSED_SCOPE }
  const { heldFrom } = await session.request({ op: 'sequence.get', ...about })
  const { nowMs } = await session.request({ op: 'sequence.numbers', ...about })
  return { ...known, nowMs, isClosed: heldFrom !== undefined }
}
