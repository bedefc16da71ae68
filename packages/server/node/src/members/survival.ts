// This file computes which failures a cluster would survive. The functions are pure: the leader, `tranca doctor` and
// the monitor each supply their own data.

/** The data about one voting member that is needed to compute which failures the cluster would survive. */
export interface Voter {
  readonly id: number
  readonly name: string
  /** True if the member is reachable, has the cluster's data, and its disk completes writes. */
  readonly isWorking: boolean
  /** True if the member has proved that it has a hardlock (USB or TPM key), or if the license requires none. */
  readonly mayLead: boolean
  /** True if the member should lead only when no other member can, because it is drained or is a witness. */
  readonly isLastResort: boolean
  readonly place?: string | undefined
  /** The ids of the voters that are running, but that this member cannot reach over the network. */
  readonly cutFrom?: readonly number[]
}

/**
 * The reason why the cluster cannot serve. `noMajority`: too few voters work. `lineCut`: no possible leader can reach a
 * majority. `noHardlock`: no working voter has the required hardlock (USB or TPM key).
 */
export type Stop = 'noMajority' | 'lineCut' | 'noHardlock'

export interface Outlook {
  /** The number of voters that make a majority. */
  readonly needed: number
  readonly working: readonly Voter[]
  /** The working voters that could become the leader, including those that lead only as a last resort. */
  readonly leaders: readonly Voter[]
  /** The reason why the cluster cannot serve, or undefined if it can serve. */
  readonly stop: Stop | undefined
}

export interface Loss {
  readonly kind: 'member' | 'place' | 'hardlock'
  /**
   * The name of the lost member or place (physical location). For a lost hardlock (USB or TPM key), the name of the
   * member that has the device.
   */
  readonly name: string
  /** The reason why the cluster would stop after this loss, or undefined if the cluster would survive the loss. */
  readonly stop: Stop | undefined
}

/** Returns true if a leader may transfer leadership to this voter. */
export function mayTakeOver(voter: Pick<Voter, 'isWorking' | 'mayLead' | 'isLastResort'>): boolean {
  return voter.isWorking && voter.mayLead && !voter.isLastResort
}

/**
 * Computes whether the cluster could still serve without the voters for which `isLost` returns true. Lost voters still
 * count for the size of a majority.
 */
export function outlookOf(
  voters: readonly Voter[],
  isLost: (voter: Voter) => boolean = () => false,
): Outlook {
  const needed = Math.floor(voters.length / 2) + 1
  const working = voters.filter((voter) => voter.isWorking && !isLost(voter))
  const leaders = working.filter(({ mayLead }) => mayLead)
  if (working.length < needed) return { needed, working, leaders, stop: 'noMajority' }
  if (leaders.length === 0) return { needed, working, leaders, stop: 'noHardlock' }
  const connected = leaders.filter(
    ({ cutFrom = [] }) => working.filter(({ id }) => !cutFrom.includes(id)).length >= needed,
  )
  return { needed, working, leaders: connected, stop: connected.length === 0 ? 'lineCut' : undefined }
}

/**
 * Computes whether the cluster would survive each single failure: the loss of one member, one place (physical
 * location), or one hardlock (USB or TPM key).
 */
export function lossesOf(voters: readonly Voter[], { needsHardlock }: { needsHardlock: boolean }): Loss[] {
  const places = new Set(voters.flatMap(({ place }) => place ?? []))
  const holders = needsHardlock ? voters.filter(({ mayLead }) => mayLead) : []
  return [
    ...voters.map(({ id, name }): Loss => {
      return { kind: 'member', name, stop: outlookOf(voters, (voter) => voter.id === id).stop }
    }),
    ...[...places].map((name): Loss => {
      return { kind: 'place', name, stop: outlookOf(voters, ({ place }) => place === name).stop }
    }),
    ...holders.map(({ id, name }): Loss => {
      const without = voters.map((voter) => (voter.id === id ? { ...voter, mayLead: false } : voter))
      return { kind: 'hardlock', name, stop: outlookOf(without).stop }
    }),
  ]
}
