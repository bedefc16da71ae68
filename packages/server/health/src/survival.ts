import type { NodeStatus } from '@tranca/client'
import { type Loss, lossesOf, outlookOf, type Voter } from '@tranca/node/internal/survival'
import type { CutLine } from './cut-lines.ts'

/** The counts of voters that show how many more machines may fail before the cluster loses its majority. */
export interface Votes {
  /**
   * The number of working voters: those that the leader reaches, that have their data, and that can write. Without a
   * leader, it is the number of voters that answered.
   */
  readonly there: number
  readonly all: number
  /**
   * The number of voters that may still fail without loss of the majority. It is negative if the majority is already
   * lost.
   */
  readonly spare: number
}

/** The replication states in which a follower acknowledges no log entries. */
const WITHOUT_DATA: ReadonlySet<string | undefined> = new Set(['snapshot', 'stuck', 'forked'])

/**
 * Returns the voters as one member's status describes them. Only a leader's status includes the replication state of
 * the other members.
 */
export function votersOf({ members, hardlock }: NodeStatus, cuts: readonly CutLine[] = []): Voter[] {
  return members
    .filter(({ role }) => role === 'voter')
    .map(({ id, name, alive, state, hungMs, drained, witness, place }) => ({
      id,
      name,
      isWorking: alive && !WITHOUT_DATA.has(state) && hungMs === undefined,
      mayLead: hardlock?.members.some((shown) => shown.id === id && shown.mayLead) ?? true,
      isLastResort: drained || witness === true,
      place: place || undefined,
      cutFrom: cuts.flatMap(({ ends: [one, other] }) =>
        one.id === id ? other.id : other.id === id ? one.id : [],
      ),
    }))
}

/**
 * Returns the effect on the cluster of each single loss (of a member, a location or a hardlock key), based on the
 * leader's status.
 */
export function lossesIn(leader: NodeStatus, cuts: readonly CutLine[] = []): Loss[] {
  return lossesOf(votersOf(leader, cuts), { needsHardlock: leader.hardlock !== undefined })
}

/**
 * Returns the name of a member that the cluster cannot lose, because the other members do not reach each other. Returns
 * undefined if there is none.
 */
export function bridgeIn(leader: NodeStatus, cuts: readonly CutLine[]): string | undefined {
  return lossesIn(leader, cuts).find(({ kind, stop }) => kind === 'member' && stop === 'lineCut')?.name
}

/** The names of the voters whose disk hangs. */
export function hungVoters({ members }: NodeStatus): string[] {
  return members
    .filter(({ role, hungMs }) => role === 'voter' && hungMs !== undefined)
    .map(({ name }) => name)
}

/**
 * Counts the working voters, and how many of them may still fail. If `best` is the leader's status, it decides which
 * voters work, because only the leader tracks its followers. Otherwise a voter is counted as working if it is in
 * `answered`.
 */
export function votesOf(best: NodeStatus, isLeader: boolean, answered: ReadonlySet<number>): Votes {
  const voters = votersOf(best).map((voter) =>
    isLeader ? voter : { ...voter, isWorking: answered.has(voter.id) },
  )
  const { needed, working } = outlookOf(voters)
  return { there: working.length, all: voters.length, spare: working.length - needed }
}
