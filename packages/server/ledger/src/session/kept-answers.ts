import type { Session } from '../graph.ts'
import type { StoredAnswer } from './answer.ts'

// How long the answers of a session without a connection are stored. Its callers identify requests by idempotency keys,
// and never acknowledge an answer. Within this time, a caller has certainly retried or given up.

const KEPT_MS = 300_000
/**
 * If a session without a connection has more stored answers than this, they are kept for a shorter time
 * (`KEPT_MIN_MS`).
 */
const KEPT_MANY = 8_192
const KEPT_MIN_MS = 60_000

/**
 * Appends an answer to the session's list of answers that are deleted by age, and indexes it by its idempotency key.
 * Answers must be added oldest first, also when the ledger is restored from its rows.
 */
export function keepAnswer(session: Session, answer: StoredAnswer): void {
  if (session.lastKept === undefined) session.firstKept = answer
  else session.lastKept.nextKept = answer
  session.lastKept = answer
  session.keptCount += 1
  session.requests.set(answer.request, answer.id)
}

/**
 * Removes the expired answers from the session's list of unacknowledged answers, and returns them. The caller must
 * delete them with `Sessions.forget`.
 */
export function takeOldAnswers(session: Session, timeMs: number): readonly StoredAnswer[] {
  const beforeMs = timeMs - keptMsOf(session)
  const old: StoredAnswer[] = []
  let oldest = session.firstKept
  for (; oldest !== undefined && oldest.atMs < beforeMs; oldest = oldest.nextKept) {
    session.requests.delete(oldest.request)
    old.push(oldest)
  }
  session.firstKept = oldest
  if (oldest === undefined) session.lastKept = undefined
  session.keptCount -= old.length
  return old
}

export function hasOldAnswers(session: Session, timeMs: number): boolean {
  return session.firstKept !== undefined && session.firstKept.atMs < timeMs - keptMsOf(session)
}

function keptMsOf({ keptCount }: Session): number {
  return keptCount > KEPT_MANY ? KEPT_MIN_MS : KEPT_MS
}
