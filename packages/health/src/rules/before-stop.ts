import type { NodeStatus } from '@tranca/client'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok } from '../finding.ts'

type Member = NodeStatus['members'][number]

/**
 * Whether the cluster goes on when this member stops: a majority of the voters remains, and one of them may lead.
 *
 * @param isForever the member is removed, and no longer counts among the voters
 */
export function checkBeforeStop(
  { best, isLed }: Pick<Facts, 'best' | 'isLed'>,
  member: Pick<Member, 'id' | 'name'>,
  { isForever = false } = {},
): Finding[] {
  const { name } = member
  if (!isLed) return [bad('stopNoLeader', { name })]
  const others = best.members.filter(({ id, role }) => role === 'voter' && id !== member.id)
  if (others.length === 0) return [bad('stopAlone', { name })]
  const isVoter = best.members.some(({ id, role }) => id === member.id && role === 'voter')
  const all = others.length + (isVoter && !isForever ? 1 : 0)
  const there = others.filter(({ alive, state }) => alive && state !== 'snapshot')
  const needed = Math.floor(all / 2) + 1
  if (there.length < needed) {
    const away = others.filter((other) => !there.includes(other)).map((other) => other.name)
    return [bad('stopNoMajority', { all, away: away.join(', ') || '-', name, needed, there: there.length })]
  }
  const mayLead = (id: number) =>
    best.hardlock?.members.some((shown) => shown.id === id && shown.mayLead) ?? true
  const successors = there.filter(({ id, drained }) => !drained && mayLead(id))
  if (successors.length === 0) return [bad('stopNoSuccessor', { name })]
  const names = successors.map((other) => other.name).join(', ')
  return [ok('stopFine', { all, name, names, there: there.length })]
}
