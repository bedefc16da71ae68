import { fail } from '../errors.ts'
import type { Index } from '../types.ts'
import type { Inflights } from './inflights.ts'

/**
 * - `probe`: the follower's log is unknown; one append at a time, until one is accepted.
 * - `replicate`: appends are pipelined, bounded by the in-flight window.
 * - `snapshot`: a snapshot is being sent; nothing is appended.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot'

/**
 * A leader's view of one member.
 *
 * Invariants: match < next; in `probe` and `snapshot` nothing is in flight; pendingSnapshot is 0 outside of
 * `snapshot`.
 */
export class Progress {
  /** The log is known to agree with the leader's, durably, up to here. This is only a lower limit. */
  match: Index
  /** The next index to send. In `replicate` it is ahead of the acknowledged index. */
  next: Index
  state: ProgressState = 'probe'
  /** The highest commit index that was sent; avoids repeated commit updates. */
  sentCommit: Index = 0
  /** In `snapshot`: the index of the snapshot that is being sent. */
  pendingSnapshot: Index = 0
  /** A message has arrived since the last quorum check. */
  recentActive: boolean
  /** What `recentActive` was at the last quorum check. */
  wasActive = false
  /** No append until a message arrives: a probe is in flight, or the window is full. */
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

  /** A copy for trying a configuration change. Both share the window, and only one of them continues to be used. */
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
    // After a successful snapshot, its index is the best guess; otherwise use the acknowledged index.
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

  /** Forgets the acknowledged index, for a member that returned with less than it had acknowledged. */
  restart(next: Index): void {
    this.#enter('probe')
    this.match = 0
    this.next = next
    this.sentCommit = 0
  }

  /** Accounts for an append message of `count` entries and `bytes` of payload. */
  sentEntries(count: number, bytes: number): void {
    switch (this.state) {
      case 'replicate':
        if (count > 0) {
          this.next += count
          this.inflights.add(this.next - 1, bytes)
        }
        // A full window allows one more, empty, message for each answer to a heartbeat.
        this.flowPaused = this.inflights.full
        return
      case 'probe':
        if (count > 0) this.flowPaused = true
        return
      default:
        fail(`progress: entries sent in state ${this.state}`)
    }
  }

  /** True if an append with `commit` would tell the follower about a new commit. */
  canBumpCommit(commit: Index): boolean {
    // The follower cannot commit anything after next-1, so a larger value is useless.
    return commit > this.sentCommit && this.sentCommit < this.next - 1
  }

  /** The log agrees up to `index`. Returns false if this was already known. */
  maybeUpdate(index: Index): boolean {
    if (index <= this.match) return false
    this.match = index
    if (this.next <= index) this.next = index + 1
    this.flowPaused = false
    return true
  }

  /**
   * The append after `rejected` was refused; `hint` is the position at which the logs may agree. Returns false if the
   * refusal belongs to an older message and is useless.
   */
  maybeDecrease(rejected: Index, hint: Index): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false
      this.next = this.match + 1
      this.#capSentCommit()
      return true
    }
    // A probe is one message at a time, so only the answer to the last one counts.
    if (this.next - 1 !== rejected) return false
    const next = Math.max(Math.min(rejected, hint + 1), this.match + 1)
    // The member refused an entry that it had acknowledged, so it has lost it. Sending the same entry at once would
    // never end; the next heartbeat is early enough.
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

  /** After a step back in the log, the commits that were sent along may be lost: they count as not sent. */
  #capSentCommit(): void {
    if (this.sentCommit > this.next - 1) this.sentCommit = this.next - 1
  }
}
