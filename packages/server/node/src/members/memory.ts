import type { Hello, Memory } from '../peers/greeting.ts'

/**
 * This node's record of another member: its start count, process run, log end and last promotion. The list of founders,
 * which only a starting node needs, is not included.
 */
export interface Mark {
  readonly starts: number
  /** The random id of the member's latest process run, or '' if the id is not known. */
  readonly run: string
  readonly lastIndex: number
  /** The member's start count at its last committed promotion to voter, or 0 if it was never promoted. */
  readonly promoted: number
}

const NOTHING: Mark = { starts: 0, run: '', lastIndex: 0, promoted: 0 }

/**
 * Stores the start count and the log end of each other member, to detect a member that returns with old data. The
 * values come from the members' handshakes, from the leader's replication progress, and from records in the ledger. The
 * values only grow.
 */
export class PeerMemory {
  readonly #known = new Map<number, Mark>()
  /**
   * The ids of the data directories that founded the cluster, by member id. Empty if this node's directory is not one
   * of them.
   */
  #founders: ReadonlyMap<number, string> = new Map()
  /**
   * The generation of each member's machine, by member id. The generation grows each time the machine is replaced; a
   * member whose machine was never replaced has no entry.
   */
  readonly #generations = new Map<number, number>()

  generationOf(id: number): number {
    return this.#generations.get(id) ?? 0
  }

  of(id: number): Mark {
    return this.#known.get(id) ?? NOTHING
  }

  /**
   * Merges a record of a member's starts and log end, read from the ledger or from disk, into the stored record. The
   * larger values win.
   */
  remember(
    id: number,
    mark: Omit<Mark, 'promoted'> & { readonly promoted?: number; readonly generation?: number | undefined },
  ): void {
    if (mark.generation) this.#generations.set(id, Math.max(mark.generation, this.generationOf(id)))
    const known = this.of(id)
    const isNewRun = mark.starts > known.starts || (mark.starts === known.starts && known.run === '')
    this.#known.set(id, {
      starts: Math.max(known.starts, mark.starts),
      run: isNewRun ? mark.run : known.run,
      lastIndex: Math.max(known.lastIndex, mark.lastIndex),
      promoted: Math.max(known.promoted, mark.promoted ?? 0),
    })
  }

  /**
   * Records the new start that a member reports in its greeting (handshake request), and returns the record as it was
   * before. A greeting with fewer starts than recorded changes nothing.
   */
  greeted(hello: Hello): Memory {
    const before = this.of(hello.id)
    const newer = hello.starts > before.starts || (hello.starts === before.starts && before.run === '')
    if (newer) this.#known.set(hello.id, { ...before, starts: hello.starts, run: hello.run })
    const isFounder = this.#founders.get(hello.id) === hello.directory
    return { ...before, founders: isFounder ? [...this.#founders] : [] }
  }

  /** Records the ids of the data directories that founded the cluster, which include this node's directory. */
  founded(directories: ReadonlyMap<number, string>): void {
    this.#founders = directories
  }

  /** Records that a member has acknowledged all committed entries up to `lastIndex` to this leader. */
  acknowledged(id: number, lastIndex: number): void {
    const known = this.of(id)
    if (lastIndex > known.lastIndex) this.#known.set(id, { ...known, lastIndex })
  }

  /** The highest committed log index that any member is recorded to have had. */
  get furthest(): number {
    return Math.max(0, ...[...this.#known.values()].map(({ lastIndex }) => lastIndex))
  }

  all(): ({ id: number } & Mark)[] {
    return [...this.#known].sort(([a], [b]) => a - b).map(([id, mark]) => ({ id, ...mark }))
  }
}
