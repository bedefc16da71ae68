/** The question of a leader: do you follow me, and may you still have the address? */
export interface Claim {
  readonly kind: 'claim'
  readonly term: number
  /** The number of the question. An answer repeats it. */
  readonly round: number
  /** The address is at the sender's machine. */
  readonly held: boolean
  /** A yes to this question counts for this time: then the sender's helper drops the address. Absent: for a lifetime. */
  readonly leaseMs?: number | undefined
  /**
   * True if the sender asks for a short lease: its helper process drops the virtual address after only
   * `limits.shortLeaseMs`, unless it can still connect to every other member.
   */
  readonly isShort?: boolean | undefined
  /** The hardware address of the sender's interface, if it is known. */
  readonly hardware?: string | undefined
}

export interface LeaseAnswer {
  readonly kind: 'answer'
  readonly term: number
  readonly round: number
  /** The sender follows the receiver, and from now on no leader of a lower term. */
  readonly follows: boolean
  /** The address may be at the sender's machine. */
  readonly holds: boolean
  /** The leaders that the sender followed before, and how long ago at most, in ms. */
  readonly followed: readonly (readonly [member: number, agoMs: number])[]
  /** When all that the sender granted to each of them ends, in ms from now. Absent: a lifetime after it was followed. */
  readonly leases?: readonly (readonly [member: number, leftMs: number])[] | undefined
  /**
   * For each earlier leader in `followed`: the milliseconds until its short lease on the virtual IP address ends. If
   * this field is absent, the times in `leases` apply.
   */
  readonly shortLeases?: readonly (readonly [member: number, leftMs: number])[] | undefined
  /**
   * The `host:port` to which the receiver's helper can open an empty TCP connection to extend a short lease. The field
   * is absent if the sender does not count such connections.
   */
  readonly knockAt?: string | undefined
  /** The memory of the sender covers only this time, in ms. */
  readonly remembersMs: number
  /** The sender's machine could take the address. */
  readonly able: boolean
  readonly hardware?: string | undefined
  /** The hardware address that the sender sees at the address; `''`: none. */
  readonly sees?: string | undefined
}

/** The messages between members about the address. */
export type AddressMessage = Claim | LeaseAnswer
