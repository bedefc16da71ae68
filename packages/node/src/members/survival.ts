// What a cluster would survive. It is pure: the leader, `tranca doctor` and the monitor each bring their own facts.

/** What is known of a member that has a vote. */
export interface Voter {
  readonly id: number
  readonly name: string
  /** It is reached, has the cluster's data, and its disk finishes writes. */
  readonly isWorking: boolean
  /** It has proved a hardlock, or none is asked for. */
  readonly mayLead: boolean
  /** It leads only if no other member can. */
  readonly isLastResort: boolean
  readonly place?: string | undefined
  /** The ids of the voters that run, but that it does not reach. */
  readonly cutFrom?: readonly number[]
}

/** Why the service stops: too few voters work, none reaches enough of the others, or none of them has a hardlock. */
export type Stop = 'noMajority' | 'lineCut' | 'noHardlock'

export interface Outlook {
  /** The size of a majority. */
  readonly needed: number
  readonly working: readonly Voter[]
  /** Those that could lead, if only as the last resort. */
  readonly leaders: readonly Voter[]
  /** Undefined: the cluster serves. */
  readonly stop: Stop | undefined
}

export interface Loss {
  readonly kind: 'member' | 'place' | 'hardlock'
  /** Of the member or the place; for a hardlock, of its member. */
  readonly name: string
  /** Undefined: the cluster would survive this loss. */
  readonly stop: Stop | undefined
}

/** Whether a leader may choose it as its successor. */
export function mayTakeOver(voter: Pick<Voter, 'isWorking' | 'mayLead' | 'isLastResort'>): boolean {
  return voter.isWorking && voter.mayLead && !voter.isLastResort
}

/** What is left without the voters that are lost. They still count for the size of a majority. */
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

/** What would follow from the loss of each member, each place and each hardlock, one at a time. */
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
