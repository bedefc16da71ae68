import type { NodeStatus } from '@tranca/client'
import type { Facts } from './facts.ts'

type Seen = Pick<Facts, 'best' | 'isLed' | 'patients'>
type Member = NodeStatus['members'][number]

/** Two members that do not reach each other. Both run, because a third one is connected to both. */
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

/** The report to believe about a member: this one, unless its line to the member is cut. */
export function reportOn(member: number, status: NodeStatus, cuts: readonly CutLine[]): NodeStatus {
  const cut = cuts.find(({ ends }) => ends.every(({ id }) => id === member || id === status.node))
  return cut?.third ?? status
}

export function isAtCutLine(facts: Seen, member: number): boolean {
  return cutLines(facts).some(({ ends }) => ends.some(({ id }) => id === member))
}

/** No leader has answered, but a member follows one on the other side of a cut line. */
export function isLeaderBehindCut(facts: Seen): boolean {
  return (
    !facts.isLed &&
    cutLines(facts).some(({ ends, third }) => ends.some(({ id }) => id === third.leader?.node))
  )
}
