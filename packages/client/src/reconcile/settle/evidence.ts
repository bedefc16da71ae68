import { setTimeout as delay } from 'node:timers/promises'
import { RefusedError } from '../../errors.ts'
import { passing } from '../release.ts'
import type { Requester } from '../types.ts'
import type { Evidence } from './types.ts'

/** From this feature level on, a plan can be made. */
export const SETTLE_LEVEL = 6
/** From this one on, the cluster collects what tables and programs know. */
export const EVIDENCE_LEVEL = 7

/** No counter has it, so it shows whether a new one may begin. */
const UNUSED_SCOPE = { company: '#new', branch: '#new' }

/** The cluster holds, copies or releases a million counters in about a minute. */
const JOB_WAIT = { times: 1_200, ms: 250 }

/** It waits while the cluster works on the counters of the namespace. */
export async function readEvidence(session: Requester): Promise<Evidence> {
  return (await whenIdle(session)) ?? fromOlderMembers(session)
}

/**
 * Waits until the cluster has held, copied or released all counters of the namespace. Undefined: its members are too old to do
 * that in steps.
 *
 * @throws RefusedError `namespaceBusy` after five minutes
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
  const none = { nowMs: Date.now(), isClosed: false, refused: [], floors: [], uses: [], tables: [] }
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
