import type { Replica } from '../replica/replica.ts'

/** One member's entry in the ledger's list of cluster members. */
export interface MemberEntry {
  readonly id: number
  readonly name: string
  /** The address at which the other members connect to this member. */
  readonly peer: string
  /** The address at which clients connect to this member. */
  readonly client: string
  readonly drained: boolean
  /**
   * The wall-clock time at which the member was drained (set to avoid leadership, for maintenance). 0 if the member is
   * not drained.
   */
  readonly drainedMs: number
  /**
   * The duration of the member's drain (the time in which it avoids leadership). 0 means until an administrator ends
   * the drain.
   */
  readonly drainForMs: number
  /**
   * The cluster time at which the member's drain (the time in which it avoids leadership) ends. 0 if the drain has no
   * time limit.
   */
  readonly drainEndsMs: number
  /**
   * The wall-clock time of a scheduled transfer of leadership to this member. `leadBy` names who requested the
   * transfer.
   */
  readonly leadAtMs?: number
  readonly leadBy?: string
  /** The location that was declared for the member's machine, such as a site. Undefined if none was ever declared. */
  readonly place?: string | undefined
  readonly witness?: boolean | undefined
  readonly preferred?: boolean | undefined
  /** True if an administrator has made this member the leader, although another member is the preferred leader. */
  readonly chosen?: boolean | undefined
  /** The number of times that the member's process has started, as recorded in the ledger. */
  readonly starts: number
}

/** The id, address and name of the leader, which tell clients where to connect. */
export interface LeaderHint {
  readonly node: number
  readonly address: string
  readonly name: string
}

type Founder = Pick<MemberEntry, 'id' | 'name' | 'peer' | 'client' | 'place' | 'witness'>

/** The list of cluster members. It comes from the ledger, or from the configuration while the ledger has no members. */
export class AddressBook {
  readonly #founders: readonly MemberEntry[]
  readonly #known: () => readonly MemberEntry[]
  readonly #removed: (id: number) => { readonly wallMs: number } | undefined

  constructor(
    founders: readonly Founder[],
    ledger: () => {
      members(): readonly MemberEntry[]
      removedMember(id: number): { readonly wallMs: number } | undefined
    },
  ) {
    this.#founders = founders.map((member) => ({
      ...member,
      drained: false,
      drainedMs: 0,
      drainForMs: 0,
      drainEndsMs: 0,
      starts: 0,
    }))
    this.#known = () => ledger().members()
    this.#removed = (id) => ledger().removedMember(id)
  }

  all(): readonly MemberEntry[] {
    const known = this.#known()
    return known.length > 0 ? known : this.#founders
  }

  find(id: number): MemberEntry | undefined {
    return this.all().find((member) => member.id === id)
  }

  /**
   * Returns a message that says when the member was removed from the cluster, or undefined if the local ledger records
   * no removal.
   */
  removal(id: number): string | undefined {
    const removed = this.#removed(id)
    if (!removed) return undefined
    const at = removed.wallMs > 0 ? ` at ${new Date(removed.wallMs).toISOString()}` : ''
    return `member ${id} was removed from the cluster${at}`
  }

  /**
   * Returns the current leader according to the local Raft state. Returns undefined if no leader is known, or if this
   * member leads but does not serve clients yet.
   */
  leader(replica: Pick<Replica, 'isServing' | 'leadership'> | undefined): LeaderHint | undefined {
    if (!replica || replica.leadership.leader === 0) return undefined
    const { leader, role } = replica.leadership
    if (role === 'leader' && !replica.isServing) return undefined
    const member = this.find(leader)
    return member && { node: leader, address: member.client, name: member.name }
  }

  /** Returns the client address (where clients connect) of every member, whether or not the member is running. */
  clientAddresses(): readonly string[] {
    return this.all().map((member) => member.client)
  }

  /**
   * Returns whether the member is a witness (a voter that should not lead). The configuration applies until the ledger
   * has a value, so that a witness does not win the first election.
   */
  isWitness(id: number): boolean {
    return this.find(id)?.witness ?? this.#founders.find((member) => member.id === id)?.witness ?? false
  }

  isDrained(id: number): boolean {
    return this.find(id)?.drained ?? false
  }
}
