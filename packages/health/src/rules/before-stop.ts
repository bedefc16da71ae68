import type { NodeStatus } from '@tranca/client'
import { mayTakeOver, outlookOf, type Voter } from '@tranca/node/internal/survival'
import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'
import { hungVoters, votersOf } from '../survival.ts'

type Member = NodeStatus['members'][number]

/**
 * Whether the cluster goes on when this member stops: a majority of the voters remains, and one of them may lead.
 *
 * @param isForever the member is removed, and no longer counts among the voters
 */
export function checkBeforeStop(
  { best, isLed, patients = [] }: Pick<Facts, 'best' | 'isLed'> & Partial<Pick<Facts, 'patients'>>,
  member: Pick<Member, 'id' | 'name'>,
  { isForever = false } = {},
): Finding[] {
  const { name } = member
  if (!isLed) return [bad('stopNoLeader', { name })]
  const before = votersOf(best, cutLines({ best, isLed, patients }))
  const others = before.filter(({ id }) => id !== member.id)
  if (others.length === 0) return [bad('stopAlone', { name })]
  const voters = isForever ? others : before
  const { leaders, needed, stop, working } = outlookOf(voters, ({ id }) => id === member.id)
  const counts = { all: voters.length, name, there: working.length }
  if (stop === 'noMajority') {
    const hung = hungVoters(best).filter((other) => other !== name)
    if (hung.length > 0) return [bad('stopDiskHangs', { ...counts, names: hung.join(', '), needed })]
    const away = namesOf(others.filter(({ isWorking }) => !isWorking)) || '-'
    return [bad('stopNoMajority', { ...counts, away, needed })]
  }
  if (stop === 'lineCut') return [bad('stopLineCut', { name })]
  if (stop === 'noHardlock') return [bad('stopNoSuccessor', { name })]
  const successors = leaders.filter(mayTakeOver)
  if (successors.length === 0) return [warn('stopLastResort', { name, names: namesOf(leaders) })]
  return [ok('stopFine', { ...counts, names: namesOf(successors) })]
}

function namesOf(voters: readonly Voter[]): string {
  return voters.map(({ name }) => name).join(', ')
}
