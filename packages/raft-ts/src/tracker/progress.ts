import { fail } from '../errors.ts'
import type { Index } from '../types.ts'
import type { Inflights } from './inflights.ts'

/**
 * The mode in which the leader replicates to one follower:
 * - `probe`: the end of the follower's log is unknown; the leader sends one append at a time, until one is accepted.
 * - `replicate`: appends are pipelined, limited by the in-flight window.
 * - `snapshot`: a snapshot is being sent; the leader sends no appends.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot'

/**
 * The replication state that the leader keeps for one member.
 *
 * Invariants: match < next; in the states `probe` and `snapshot`, the in-flight window is empty; `pendingSnapshot` is 0
 * outside of the state `snapshot`.
 */
export class Progress {
  /**
   * The highest index up to which the member's durable log is known to match the leader's log. The value is a lower
   * bound.
   */
  match: Index
  /**
   * The index of the next entry to send to the member. In the state `replicate`, it runs ahead of the acknowledged
   * index.
   */
  next: Index
  state: ProgressState = 'probe'
  /**
   * The highest commit index that the leader has sent to the member. It prevents sending the same commit index again.
   */
  sentCommit: Index = 0
  /** The index of the snapshot that is being sent to the member, or 0 outside of the state `snapshot`. */
  pendingSnapshot: Index = 0
  /** True if the member has responded since the leader's last quorum check. */
  recentActive: boolean
  /** The value that `recentActive` had at the leader's last quorum check. */
  wasActive = false
  /**
   * True while the leader sends no append until the member responds, because a probe is in flight or the in-flight
   * window is full.
   */
  flowPaused = false
  isLearner: boolean
  readonly inflights: Inflights

  constructor(next: Index, isLearner: boolean, recentActive: boolean, inflights: Inflights) {
    this.match = 0
    this.next = next
    this.isLearner = isLearner
    this.recentActive = recentActive
    this.inflights = inflights
  }

  /**
   * Returns a copy of this progress, for trying a configuration change. The copy shares the in-flight window with the
   * original, so only one of the two may be used afterward.
   */
  copy(): Progress {
    const copy = new Progress(this.next, this.isLearner, this.recentActive, this.inflights)
    copy.wasActive = this.wasActive
    copy.match = this.match
    copy.state = this.state
    copy.sentCommit = this.sentCommit
    copy.pendingSnapshot = this.pendingSnapshot
    copy.flowPaused = this.flowPaused
    return copy
  }

  becomeProbe(): void {
    // After a delivered snapshot, probe from the entry after the snapshot. In all other cases, probe from the entry
    // after the acknowledged index.
    const next = this.state === 'snapshot' ? Math.max(this.match, this.pendingSnapshot) + 1 : this.match + 1
    this.#enter('probe')
    this.next = next
    this.#capSentCommit()
  }

  becomeReplicate(): void {
    this.#enter('replicate')
    this.next = this.match + 1
  }

  becomeSnapshot(index: Index): void {
    this.#enter('snapshot')
    this.pendingSnapshot = index
    this.next = index + 1
    this.sentCommit = index
  }

  /**
   * Resets the acknowledged index to 0 and probes from `next`. Used for a member that has restarted with fewer entries
   * than it had acknowledged.
   */
  restart(next: Index): void {
    this.#enter('probe')
    this.match = 0
    this.next = next
    this.sentCommit = 0
  }

  /** Records that the leader has sent the member an append message with `count` entries and `bytes` of payload. */
  sentEntries(count: number, bytes: number): void {
    switch (this.state) {
      case 'replicate':
        if (count > 0) {
          this.next += count
          this.inflights.add(this.next - 1, bytes)
        }
        // Pause sending if the in-flight window is full. Each heartbeat response ends the pause for one more append,
        // which is empty.
        this.flowPaused = this.inflights.full
        return
      case 'probe':
        if (count > 0) this.flowPaused = true
        return
      default:
        fail(`progress: entries sent in state ${this.state}`)
    }
  }

  /** Returns true if sending an append with the commit index `commit` could advance the follower's commit index. */
  canBumpCommit(commit: Index): boolean {
    // The follower cannot commit beyond `next - 1`, the last entry sent to it. Once that commit index was sent, a
    // higher one is useless.
    return commit > this.sentCommit && this.sentCommit < this.next - 1
  }

  /**
   * Records that the member's log matches the leader's log up to `index`. Returns false if `match` was already that
   * high.
   */
  maybeUpdate(index: Index): boolean {
    if (index <= this.match) return false
    this.match = index
    if (this.next <= index) this.next = index + 1
    this.flowPaused = false
    return true
  }

  /**
   * Lowers `next` because the member has rejected the append that follows index `rejected`. `hint` is the last index at
   * which the two logs may match. Returns false, and changes nothing, if the rejection is stale or would not change
   * `next`.
   */
  maybeDecrease(rejected: Index, hint: Index): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false
      this.next = this.match + 1
      this.#capSentCommit()
      return true
    }
    // While probing, the leader sends one append at a time, so ignore a rejection that does not belong to the latest
    // append.
    if (this.next - 1 !== rejected) return false
    const next = Math.max(Math.min(rejected, hint + 1), this.match + 1)
    // If `next` stays the same, the member has rejected an entry that it had acknowledged, so it has lost that entry.
    // Resending at once would loop forever, so wait for the next heartbeat.
    if (next === this.next) return false
    this.next = next
    this.#capSentCommit()
    this.flowPaused = false
    return true
  }

  get isPaused(): boolean {
    return this.state === 'snapshot' || this.flowPaused
  }

  #enter(state: ProgressState): void {
    this.state = state
    this.flowPaused = false
    this.pendingSnapshot = 0
    this.inflights.reset()
  }

  /**
   * Lowers `sentCommit` to `next - 1` after `next` was moved back. A higher commit index counts as not sent, because
   * the appends that carried it may be lost.
   */
  #capSentCommit(): void {
    if (this.sentCommit > this.next - 1) this.sentCommit = this.next - 1
  }
}
