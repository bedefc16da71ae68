import type { NodeStatus } from '@tranca/client'

/** How many machines may still fail. */
export interface Votes {
  /** Voters that the leader can reach and that have their data; without a leader, the voters that answer. */
  readonly there: number
  readonly all: number
  /** Machines that may fail before there is no leader; below 0: there is no majority now. */
  readonly spare: number
}

/** The leader's report decides, if there is a leader: only it knows its followers. */
export function votesOf(best: NodeStatus, isLeader: boolean, answered: ReadonlySet<number>): Votes {
  const voters = best.members.filter((member) => member.role === 'voter')
  const there = voters.filter((member) =>
    isLeader ? member.alive && member.state !== 'snapshot' : answered.has(member.id),
  ).length
  const needed = Math.floor(voters.length / 2) + 1
  return { there, all: voters.length, spare: there - needed }
}
