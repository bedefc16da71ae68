import type { Session } from '../graph.ts'
import type { Answer } from './answer.ts'

// Requests of sessions without a connection are known by keys that their callers make, and nobody acknowledges their
// answers. They are kept for a time in which a caller surely has tried again, or given up.

const KEPT_MS = 300_000
/** If a session has more answers than this, they are kept for a shorter time. */
const KEPT_MANY = 8_192
const KEPT_MIN_MS = 60_000

/** Answers must come in the order of their times, also after a restore. */
export function keepAnswer(session: Session, answer: Answer): void {
  if (session.lastKept === undefined) session.firstKept = answer
  else session.lastKept.nextKept = answer
  session.lastKept = answer
  session.keptCount += 1
  session.requests.set(answer.request, answer.id)
}

/** Takes out those whose time is over, for `Sessions.forget`. */
export function takeOldAnswers(session: Session, timeMs: number): readonly Answer[] {
  const beforeMs = timeMs - keptMsOf(session)
  const old: Answer[] = []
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
