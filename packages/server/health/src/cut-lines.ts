import type { NodeStatus } from '@tranca/client'
import type { Facts } from './facts.ts'

type Seen = Pick<Facts, 'best' | 'isLed' | 'patients'>
type Member = NodeStatus['members'][number]

/** A broken network link between two members. Both members are running, because a third member is connected to both. */
export interface CutLine {
  readonly ends: readonly [Member, Member]
  readonly third: NodeStatus
}

export function cutLines({ best, patients }: Seen): CutLine[] {
  const statuses = patients.map(({ status }) => status)
  const pairs = best.members.flatMap((one, at) =>
    best.members.slice(at + 1).map((other) => [one, other] as const),
  )
  return pairs.flatMap((ends) => {
    const seesBoth = ({ members }: NodeStatus) =>
      ends.every((end) => members.some(({ id, alive }) => id === end.id && alive))
    const own = statuses.filter(({ node }) => ends.some(({ id }) => id === node))
    const third = statuses.find(seesBoth)
    return third === undefined || own.length === 0 || own.some(seesBoth) ? [] : [{ ends, third }]
  })
}

/**
 * Returns the status report to trust for the state of `member`. That is `status`, unless the network link between its
 * author and `member` is broken. In that case it is the report of a third member that reaches both.
 */
export function reportOn(member: number, status: NodeStatus, cuts: readonly CutLine[]): NodeStatus {
  const cut = cuts.find(({ ends }) => ends.every(({ id }) => id === member || id === status.node))
  return cut?.third ?? status
}

export function isAtCutLine(facts: Seen, member: number): boolean {
  return cutLines(facts).some(({ ends }) => ends.some(({ id }) => id === member))
}

/**
 * Returns true if no leader has answered, but a member follows a leader that is at one end of a broken network link.
 */
export function isLeaderBehindCut(facts: Seen): boolean {
  return (
    !facts.isLed &&
    cutLines(facts).some(({ ends, third }) => ends.some(({ id }) => id === third.leader?.node))
  )
}
