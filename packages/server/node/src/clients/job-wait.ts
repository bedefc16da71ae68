import { limitTable } from '@tranca/ledger/internal'
import type { ReadRequest } from '@tranca/protocol'
import { limits } from '../limits.ts'
import type { Connection } from './connection.ts'
import type { HubState } from './hub-state.ts'

// The longest time that a session's read, or the response to `session.close`, is delayed until a long job of the ledger
// (work done in steps) has finished. Because of the delay, client programs do not see a half-finished job. Commands are
// not delayed by this timer, because they wait in the ledger.

const WAIT_MS = limitTable.jobWaitSeconds.max * 1_000

/**
 * Returns how long a read may wait while a long job of the ledger keeps its namespace busy. `sequence.evidence` never
 * waits, because the command-line tool polls that read to detect the end of the job.
 */
export function readWaitMs({ session }: Connection, { op }: ReadRequest): number {
  if (op === 'sequence.evidence') return 0
  return session === 0 ? limits.jobReadWaitMs : WAIT_MS
}

/**
 * Calls `answer` when the ledger has released everything that a closed session held, or when the time limit for waiting
 * is reached.
 */
export function whenClosed(hub: HubState, connection: Connection, session: number, answer: () => void): void {
  const untilMs = hub.clock.nowMs() + WAIT_MS
  const look = (): void => {
    if (connection.isClosed) return
    if (hub.replica()?.ledger.sessions.isClosing(session) && hub.clock.nowMs() < untilMs)
      hub.clock.after(limits.jobLookMs, look)
    else answer()
  }
  look()
}
