import { fail } from '../errors.ts'
import type { Entry, Index, Snapshot, Term } from '../types.ts'

/**
 * The end of the Raft log that is not yet known to be durable: the entries from index `offset` on, and possibly a
 * snapshot before them.
 *
 * Invariants: entries[i].index === offset + i; offset <= offsetInProgress <= offset + entries.length; with a snapshot,
 * offset > snapshot.index.
 */
export class Unstable {
  entries: Entry[] = []
  offset: Index
  /** The index of the first entry that was not yet given to the caller for writing to disk. */
  offsetInProgress: Index
  snapshot: Snapshot | undefined = undefined
  snapshotInProgress = false

  constructor(offset: Index) {
    this.offset = offset
    this.offsetInProgress = offset
  }

  /**
   * Returns the first index after the pending snapshot. Returns undefined if there is no such snapshot; the caller must
   * then ask storage.
   */
  firstIndex(): Index | undefined {
    return this.snapshot === undefined ? undefined : this.snapshot.index + 1
  }

  /**
   * Returns the index of the last unstable (not yet durable) entry, or else of the pending snapshot. Returns undefined
   * if there is neither; the caller must then ask storage.
   */
  lastIndex(): Index | undefined {
    if (this.entries.length > 0) return this.offset + this.entries.length - 1
    return this.snapshot?.index
  }

  /**
   * Returns the term of the unstable (not yet durable) entry or snapshot at `index`. Returns undefined if there is
   * none; the caller must then ask storage.
   */
  term(index: Index): Term | undefined {
    if (index >= this.offset) return this.entries[index - this.offset]?.term
    return this.snapshot?.index === index ? this.snapshot.term : undefined
  }

  slice(lo: Index, hi: Index): Entry[] {
    if (lo < this.offset || hi > this.offset + this.entries.length || lo > hi)
      fail(`unstable: ${lo}..${hi} out of ${this.offset}..${this.offset + this.entries.length}`)
    return this.entries.slice(lo - this.offset, hi - this.offset)
  }

  get hasNextEntries(): boolean {
    return this.offsetInProgress < this.offset + this.entries.length
  }

  /** Returns the entries that were not yet given to the caller for writing to disk. */
  nextEntries(): Entry[] {
    return this.entries.slice(this.offsetInProgress - this.offset)
  }

  nextSnapshot(): Snapshot | undefined {
    return this.snapshotInProgress ? undefined : this.snapshot
  }

  /**
   * Records that all unstable (not yet durable) entries and the pending snapshot were given to the caller for writing
   * to disk.
   */
  acceptInProgress(): void {
    this.offsetInProgress = this.offset + this.entries.length
    if (this.snapshot !== undefined) this.snapshotInProgress = true
  }

  /**
   * Records that the log is durable up to the entry (`index`, `term`), and drops the unstable entries up to that entry.
   * The call is ignored if the entry was replaced by one of another term. That check misses the ABA case, in which the
   * entry is replaced and then restored by a write that is not durable yet. So `step` first drops storage
   * acknowledgments of earlier terms.
   */
  stableTo(index: Index, term: Term): void {
    if (index < this.offset || this.term(index) !== term) return
    const count = index + 1 - this.offset
    this.entries = count === this.entries.length ? [] : this.entries.slice(count)
    this.offset = index + 1
    this.offsetInProgress = Math.max(this.offsetInProgress, this.offset)
  }

  stableSnapshotTo(index: Index): void {
    if (this.snapshot?.index !== index) return
    this.snapshot = undefined
    this.snapshotInProgress = false
  }

  restore(snapshot: Snapshot): void {
    this.offset = snapshot.index + 1
    this.offsetInProgress = this.offset
    this.entries = []
    this.snapshot = snapshot
    this.snapshotInProgress = false
  }

  /** Appends `entries`, and drops any existing entries from index `entries[0].index` on. */
  truncateAndAppend(entries: readonly Entry[]): void {
    const first = entries[0]!.index
    const end = this.offset + this.entries.length
    if (first === end) {
      for (let i = 0; i < entries.length; i++) this.entries.push(entries[i]!)
      return
    }
    if (first <= this.offset) {
      // The new entries replace all unstable entries, and possibly durable ones too. So the log must be written again
      // from index `first` on.
      this.entries = entries.slice()
      this.offset = first
      this.offsetInProgress = first
      return
    }
    this.entries = this.slice(this.offset, first).concat(entries)
    this.offsetInProgress = Math.min(this.offsetInProgress, first)
  }
}
