import type { NodeStatus } from '@tranca/client'
import { type Loss, lossesOf, outlookOf, type Voter } from '@tranca/node/internal/survival'
import type { CutLine } from './cut-lines.ts'

/** How many machines may still fail. */
export interface Votes {
  /** Voters that the leader can reach, that have their data and can write; without a leader, the voters that answer. */
  readonly there: number
  readonly all: number
  /** Machines that may fail before there is no leader; below 0: there is no majority now. */
  readonly spare: number
}

/** In these states a member confirms no entry. */
const WITHOUT_DATA: ReadonlySet<string | undefined> = new Set(['snapshot', 'stuck', 'forked'])

/** The voters as one member reports them. Only a leader knows the state of the others. */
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

/** What each single loss would do to the cluster of this leader. */
export function lossesIn(leader: NodeStatus, cuts: readonly CutLine[] = []): Loss[] {
  return lossesOf(votersOf(leader, cuts), { needsHardlock: leader.hardlock !== undefined })
}

/** The name of a member that the cluster cannot lose, because the others do not reach each other. */
export function bridgeIn(leader: NodeStatus, cuts: readonly CutLine[]): string | undefined {
  return lossesIn(leader, cuts).find(({ kind, stop }) => kind === 'member' && stop === 'lineCut')?.name
}

/** The names of the voters whose disk hangs. */
export function hungVoters({ members }: NodeStatus): string[] {
  return members
    .filter(({ role, hungMs }) => role === 'voter' && hungMs !== undefined)
    .map(({ name }) => name)
}

/** The leader's report decides, if there is a leader: only it knows its followers. */
export function votesOf(best: NodeStatus, isLeader: boolean, answered: ReadonlySet<number>): Votes {
  const voters = votersOf(best).map((voter) =>
    isLeader ? voter : { ...voter, isWorking: answered.has(voter.id) },
  )
  const { needed, working } = outlookOf(voters)
  return { there: working.length, all: voters.length, spare: working.length - needed }
}
