import { TrancaError } from '@tranca/client'
import { statusOf } from '@tranca/http'
import type { Caller } from '../callers/caller.ts'
import { limits } from '../limits.ts'
import type { SessionRef } from '../routes/session.ts'

export type Values = Readonly<Record<string, unknown>>

/** A caller's command that has not reached the cluster, with the data needed to send it later. */
export interface CallerCommand {
  readonly caller: Caller
  /** The session of the command, or undefined if the command comes from a script without a session. */
  readonly session: SessionRef | undefined
  readonly request: Uint8Array
  readonly command: Values
}

/** The number of commands that are replayed to the cluster concurrently after an emergency. */
const AT_ONCE = 64

/**
 * Sends the cluster a command that the gateway answered in emergency mode. The session and the idempotency key stay the
 * same, so a retry by the program gets the same response from the cluster.
 *
 * @returns the cluster's result, or undefined if the command was refused or has no session
 * @throws TrancaError if the cluster does not respond or is overloaded, as when all programs reconnect at once
 */
export async function replayCommand({
  caller,
  session,
  request,
  command,
}: CallerCommand): Promise<Values | undefined> {
  if (session === undefined) return undefined
  // A replayed command must not wait in a queue, so set its `waitMs` to 0.
  const now = 'waitMs' in command ? { ...command, waitMs: 0 } : command
  const to = { ...session, request, leaseMs: 0 }
  try {
    const { admin } = caller
    return await admin.call(to, now as unknown as Parameters<typeof admin.call>[1], {
      deadlineMs: limits.answerMs,
    })
  } catch (error) {
    if (isUnanswered(error)) throw error
    // A client library may ask to close a session that it opened on its own connection to the nodes. The gateway's
    // `call` cannot reach such a session and gets `badKey`, so end the session with `endLost`.
    if (command.op === 'session.close' && (error as TrancaError).code === 'badKey')
      await caller.endLost(session)
    return undefined
  }
}

export const isUnanswered = (error: unknown): boolean =>
  error instanceof TrancaError && statusOf(error.code) === 503

export const textOf = (key: Uint8Array): string => key.toHex()

/**
 * Runs `work` for each item, with at most `AT_ONCE` calls in parallel. After the first error, no further item is
 * started and the promise rejects.
 */
export async function forEachConcurrently<T>(
  all: readonly T[],
  work: (one: T) => Promise<void>,
): Promise<void> {
  let next = 0
  const worker = async () => {
    try {
      while (next < all.length) await work(all[next++]!)
    } catch (error) {
      next = all.length
      throw error
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, worker))
}
