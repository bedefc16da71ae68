import type { NodeStatus } from '@tranca/client'
import { votersOf } from '@tranca/health/internal'
import { limits } from './limits.ts'

/**
 * The index of the last entry in the leader's log, and the time at which the drill requested this index. If a member
 * stores an entry with a higher index, the member must have been in contact with the leader after `atMs`.
 */
interface Mark {
  readonly atMs: number
  readonly lastIndex: number
}

/**
 * Finds out which voters have answered the current leader lately. An open connection does not prove that, because it
 * outlives a pulled cable by seconds. The proof is a new log entry that the voter has stored.
 */
export class RollCall {
  #status: NodeStatus
  #marks: Mark[] = []
  /**
   * The ids of the voting members that were allowed to lead when the drill began.
   * After a restart, such a member counts as ready only once it has proved its hardlock again.
   */
  readonly #candidates: ReadonlySet<number>

  constructor(status: NodeStatus) {
    this.#status = status
    this.#candidates = new Set(votersOf(status).flatMap(({ id, mayLead }) => (mayLead ? id : [])))
  }

  /** Records a status of the leader. `askedMs` is the time at which the drill asked for that status. */
  add(status: NodeStatus, askedMs: number): void {
    if (status.term !== this.#status.term) this.#marks = []
    this.#status = status
    const lastIndex = Math.max(...status.members.map(({ match = 0, lag = 0 }) => match + lag))
    const fresh = this.#marks.filter(({ atMs }) => askedMs - atMs < limits.evidenceMs)
    this.#marks = [...fresh, { atMs: askedMs, lastIndex }]
  }

  /**
   * Returns the names of the voting members that are not ready for a fault: they have not answered the leader recently,
   * do not work, or have lost their permission to lead.
   *
   * @param silenceEndMs the end of the latest period without answers. A member's earlier answer does not count.
   */
  missing(nowMs: number, silenceEndMs: number): string[] {
    const { members, node } = this.#status
    const mark = this.#marks.find(({ atMs }) => atMs > Math.max(silenceEndMs, nowMs - limits.evidenceMs))
    const hasAnswered = (id: number) =>
      mark !== undefined &&
      (id === node || members.some((one) => one.id === id && (one.match ?? 0) > mark.lastIndex))
    return votersOf(this.#status)
      .filter(
        ({ id, isWorking, mayLead }) =>
          !(hasAnswered(id) && isWorking && (mayLead || !this.#candidates.has(id))),
      )
      .map(({ name }) => name)
  }
}
