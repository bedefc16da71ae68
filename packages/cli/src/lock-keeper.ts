import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { RequestOf } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import type { Context } from './context.ts'

const POLL_MS = 5

export interface LockKeeper {
  /**
   * True if other requests are ahead of the keeper in the lock's queue.
   * They would get the lock too early, so the present holder must keep it.
   */
  readonly isBehindOthers: boolean
  close(): Promise<void>
}

/**
 * Keeps a lock for `keepMs` from now, even if its holder dies. A second session, the keeper, queues for the lock and is
 * never renewed. It gets the lock after the holder, and has it until the session expires.
 */
export function queueKeeper(
  context: Context,
  { owner, locks }: Pick<RequestOf<'lock.acquire'>, 'owner' | 'locks'>,
  keepMs: number,
): Promise<LockKeeper> {
  const { namespace, client } = context
  const key = randomBytes(wireLimits.sessionKeySize)
  return context.withAdmin(async (admin) => {
    const opening = { key, namespace, client, installation: 'production' } as const
    const isLong = keepMs > wireLimits.ttlMaxMs
    const life = isLong ? { ttlMs: wireLimits.ttlMaxMs, minLifeMs: keepMs } : { ttlMs: keepMs }
    const { session } = await admin.request({ op: 'session.begin', ...opening, ...life })
    const to = { session, key, request: randomBytes(wireLimits.sessionKeySize), leaseMs: 0 }
    // The request stays in the queue when this connection is closed.
    const answered = admin.call(to, { op: 'lock.acquire', owner, locks, waitMs: -1 }).then(() => true)
    const isQueued = async () => {
      const { state } = await admin.request({ op: 'request.get', session, key, request: to.request })
      return state === 'waiting'
    }
    while (!(await Promise.race([answered, isQueued()]))) await delay(POLL_MS)
    const found = await Promise.all(
      locks.map(({ name }) => admin.request({ op: 'lock.get', namespace, name })),
    )
    return {
      isBehindOthers: found.some(({ queue }) => queue.findIndex((one) => one.session === session) > 0),
      close: async () => {
        await context.withAdmin((again) => again.call({ session, key }, { op: 'session.close' }))
      },
    }
  })
}
