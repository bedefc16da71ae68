import { fail } from '../errors.ts'
import { entriesSize, limitSize } from '../size.ts'
import type { Compacted, Storage, Unavailable } from '../storage.ts'
import type { Entry, Index, Snapshot, Term } from '../types.ts'
import { Unstable } from './unstable.ts'

/**
 * The whole Raft log of a node: the entries in storage, followed by the unstable entries (those not yet known to be
 * durable).
 *
 * Invariants: applied <= applying <= committed <= lastIndex().
 */
export class RaftLog {
  readonly storage: Storage
  readonly unstable: Unstable
  /** The commit index: the highest index that is known to be durable on a quorum. */
  committed: Index
  /** The index of the last entry that was given to the application to apply. */
  applying: Index
  /** The index of the last entry that the application has applied. */
  applied: Index
  /** The limit on the bytes of entries that were given to the application but are not applied yet. */
  readonly applyingSizeMax: number
  #applyingSize = 0
  /**
   * True while the size limit `applyingSizeMax` holds back further committed entries, until the application reports
   * progress on the entries that it already has.
   */
  #applyingPaused = false

  constructor(storage: Storage, applyingSizeMax: number) {
    this.storage = storage
    this.applyingSizeMax = applyingSizeMax
    const first = storage.firstIndex()
    this.unstable = new Unstable(storage.lastIndex() + 1)
    this.committed = first - 1
    this.applying = first - 1
    this.applied = first - 1
  }

  firstIndex(): Index {
    return this.unstable.firstIndex() ?? this.storage.firstIndex()
  }

  lastIndex(): Index {
    return this.unstable.lastIndex() ?? this.storage.lastIndex()
  }

  lastTerm(): Term {
    const last = this.lastIndex()
    const term = this.term(last)
    return typeof term === 'number' ? term : fail(`log: term of the last entry ${last} is ${term}`)
  }

  term(index: Index): Term | Compacted | Unavailable {
    const term = this.unstable.term(index)
    if (term !== undefined) return term
    // Only indexes before `firstIndex() - 1` are reported as compacted. Entry `firstIndex() - 1` is compacted too, but
    // its term is kept, because appends are matched against it.
    if (index + 1 < this.firstIndex()) return 'compacted'
    if (index > this.lastIndex()) return 'unavailable'
    return this.storage.term(index)
  }

  matches(index: Index, term: Term): boolean {
    return this.term(index) === term
  }

  /**
   * Returns true if a log that ends with (`index`, `term`) is at least as up to date as this log. The higher last term
   * wins; with equal terms, the longer log wins (Raft paper, section 5.4.1).
   */
  isUpToDate(index: Index, term: Term): boolean {
    const ours = this.lastTerm()
    return term > ours || (term === ours && index >= this.lastIndex())
  }

  /**
   * Appends `entries` without checking that the previous entry matches, as a leader does with its own entries. Returns
   * the new last index.
   */
  append(entries: readonly Entry[]): Index {
    if (entries.length === 0) return this.lastIndex()
    const after = entries[0]!.index - 1
    if (after < this.committed) fail(`log: entry ${after + 1} would replace committed ${this.committed}`)
    this.unstable.truncateAndAppend(entries)
    return this.lastIndex()
  }

  /**
   * Appends the leader's `entries` on a follower, if this log contains the entry (`prevIndex`, `prevTerm`); see section
   * 5.3 of the Raft paper. The log is truncated only at an entry that has a different term, because a delayed message
   * must not remove later entries. Returns the index up to which this log matches the leader's log, or undefined if the
   * previous entry does not match.
   */
  maybeAppend(prevIndex: Index, prevTerm: Term, entries: readonly Entry[], commit: Index): Index | undefined {
    if (!this.matches(prevIndex, prevTerm)) return undefined
    const lastNew = prevIndex + entries.length
    const conflict = this.#findConflict(entries)
    if (conflict !== undefined) {
      if (conflict <= this.committed)
        fail(`log: entry ${conflict} conflicts, but ${this.committed} is committed`)
      this.append(conflict === prevIndex + 1 ? entries : entries.slice(conflict - prevIndex - 1))
    }
    // Commit at most up to `lastNew`. This log's entries after `lastNew` may differ from the leader's, so the leader's
    // commit index does not apply to them.
    this.commitTo(Math.min(commit, lastNew))
    return lastNew
  }

  /**
   * Returns the index of the first of `entries` that this log lacks or has with another term. Returns undefined if all
   * match.
   */
  #findConflict(entries: readonly Entry[]): Index | undefined {
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i]!
      if (!this.matches(entry.index, entry.term)) return entry.index
    }
    return undefined
  }

  /**
   * Returns the last position at or before `index` whose term is at most `term`. If another member's log has `term` at
   * `index`, this is the last position at which the two logs may still match. The search lets a leader skip a whole
   * term per round trip. The returned term is 0 if the term of that position is unknown.
   */
  findConflictByTerm(index: Index, term: Term): { readonly index: Index; readonly term: Term } {
    for (let at = index; at > 0; at--) {
      const ours = this.term(at)
      if (typeof ours !== 'number') return { index: at, term: 0 }
      if (ours <= term) return { index: at, term: ours }
    }
    return { index: 0, term: 0 }
  }

  commitTo(index: Index): void {
    if (this.committed >= index) return
    if (index > this.lastIndex())
      fail(`log: commit ${index} lies beyond the last entry ${this.lastIndex()}; were entries lost?`)
    this.committed = index
  }

  /**
   * Advances the commit index to `index` if the entry at `index` has `term`, and returns true if the commit index
   * moved. A leader may commit by counting replicas only for entries of its own term (Raft paper, section 5.4.2).
   */
  maybeCommit(index: Index, term: Term): boolean {
    if (index <= this.committed || term === 0 || !this.matches(index, term)) return false
    this.commitTo(index)
    return true
  }

  /** The bytes of the entries that were given to the application but are not applied yet. */
  get applyingSize(): number {
    return this.#applyingSize
  }

  get applyingPaused(): boolean {
    return this.#applyingPaused
  }

  get hasSnapshotPending(): boolean {
    return this.unstable.snapshot !== undefined
  }

  /** Returns the committed entries that were not given to the application yet, as many as `applyingSizeMax` allows. */
  nextCommitted(allowUnstable: boolean): readonly Entry[] {
    if (!this.hasNextCommitted(allowUnstable)) return []
    const room = this.applyingSizeMax - this.#applyingSize
    if (room <= 0) fail(`log: no room to apply, ${this.#applyingSize} of ${this.applyingSizeMax} bytes`)
    const entries = this.slice(this.applying + 1, this.#appliableTo(allowUnstable) + 1, room)
    return typeof entries === 'string' ? fail(`log: committed entries are ${entries}`) : entries
  }

  hasNextCommitted(allowUnstable: boolean): boolean {
    // No committed entries are offered while applying is paused, or while a snapshot is pending. The snapshot must be
    // applied before the entries.
    if (this.#applyingPaused || this.hasSnapshotPending) return false
    return this.applying < this.#appliableTo(allowUnstable)
  }

  /**
   * Returns the highest index that may be applied. Without `allowUnstable`, a committed entry may be applied only when
   * this node's own copy of the entry is durable.
   */
  #appliableTo(allowUnstable: boolean): Index {
    return allowUnstable ? this.committed : Math.min(this.committed, this.unstable.offset - 1)
  }

  acceptApplying(index: Index, size: number, allowUnstable: boolean): void {
    if (index > this.committed) fail(`log: applying ${index} beyond committed ${this.committed}`)
    this.applying = index
    this.#applyingSize += size
    // Pause giving out committed entries if the size limit is reached, or if the next committed entry was left out
    // because it did not fit.
    this.#applyingPaused =
      this.#applyingSize >= this.applyingSizeMax || index < this.#appliableTo(allowUnstable)
  }

  appliedTo(index: Index, size: number): void {
    if (index > this.committed || index < this.applied)
      fail(`log: applied ${index} is out of ${this.applied}..${this.committed}`)
    this.applied = index
    this.applying = Math.max(this.applying, index)
    this.#applyingSize = Math.max(0, this.#applyingSize - size)
    this.#applyingPaused = this.#applyingSize >= this.applyingSizeMax
  }

  snapshot(): Snapshot | 'temporarilyUnavailable' {
    return this.unstable.snapshot ?? this.storage.snapshot()
  }

  restore(snapshot: Snapshot): void {
    this.committed = snapshot.index
    this.unstable.restore(snapshot)
  }

  /** Returns the entries from index `lo` to the end of the log, limited to `sizeMax` bytes. */
  entriesFrom(lo: Index, sizeMax: number): readonly Entry[] | Compacted | Unavailable {
    const last = this.lastIndex()
    return lo > last ? [] : this.slice(lo, last + 1, sizeMax)
  }

  /**
   * Returns the entries from index `lo` to `hi - 1`, limited to `sizeMax` bytes. The first entry is returned even if it
   * is larger.
   */
  slice(lo: Index, hi: Index, sizeMax: number): readonly Entry[] | Compacted | Unavailable {
    if (lo > hi || hi > this.lastIndex() + 1) fail(`log: ${lo}..${hi} wanted, last is ${this.lastIndex()}`)
    if (lo < this.firstIndex()) return 'compacted'
    if (lo === hi) return []
    const { offset } = this.unstable
    if (lo >= offset) return limitSize(this.unstable.slice(lo, hi), sizeMax)
    const cut = Math.min(hi, offset)
    const stored = this.storage.entries(lo, cut, sizeMax)
    if (stored === 'unavailable') return fail(`log: ${lo}..${cut} should be in storage, but is unavailable`)
    if (stored === 'compacted' || hi <= offset || stored.length < cut - lo) return stored
    const size = entriesSize(stored)
    if (size >= sizeMax) return stored
    const tail = limitSize(this.unstable.slice(offset, hi), sizeMax - size)
    // `limitSize` returns one entry even if that entry exceeds the size limit. Leave out such an entry, because the
    // entries read from storage (`stored`) already give a non-empty result.
    if (tail.length === 1 && size + entriesSize(tail) > sizeMax) return stored
    return stored.concat(tail)
  }
}
