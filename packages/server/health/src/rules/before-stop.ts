import type { NodeStatus } from '@tranca/client'
import { mayTakeOver, outlookOf, type Voter } from '@tranca/node/internal/survival'
import { cutLines, isLeaderBehindCut, reportOn } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'
import { problemsOf } from '../problems/problem.ts'
import { hungVoters, votersOf } from '../survival.ts'

type Member = NodeStatus['members'][number]

/**
 * The time limit for a pending disk write in the check before a member is stopped. A member whose write has waited this
 * long is not counted for the majority. The wait is too short for an alarm, but the cluster should not depend on such a
 * disk.
 */
const WRITE_WAIT_MAX_MS = 2_000

/**
 * Checks whether the cluster keeps working if `member` stops: a majority of the voters must remain, and one of them
 * must be allowed to lead.
 *
 * @param isForever true if the member is being removed, so that it is not counted among the voters afterwards
 */
export function checkBeforeStop(
  { best, isLed, patients = [] }: Pick<Facts, 'best' | 'isLed'> & Partial<Pick<Facts, 'patients'>>,
  member: Pick<Member, 'id' | 'name'>,
  { isForever = false } = {},
): Finding[] {
  const { name } = member
  const seen = { best, isLed, patients }
  if (!isLed && !isLeaderBehindCut(seen)) return [bad('stopNoLeader', { name })]
  const cuts = cutLines(seen)
  const stalled = patients
    .filter(({ examination }) => (examination?.writeWaitMs ?? 0) >= WRITE_WAIT_MAX_MS)
    .map(({ status }) => status.name)
  const hungNames = new Set([...hungVoters(best), ...stalled])
  const before = votersOf(best, cuts)
    .map((voter) => votersOf(reportOn(voter.id, best, cuts), cuts).find(({ id }) => id === voter.id) ?? voter)
    .map((voter) => (hungNames.has(voter.name) ? { ...voter, isWorking: false } : voter))
  const others = before.filter(({ id }) => id !== member.id)
  if (others.length === 0) return [bad('stopAlone', { name })]
  const voters = isForever ? others : before
  const { leaders, needed, stop, working } = outlookOf(voters, ({ id }) => id === member.id)
  const counts = { all: voters.length, name, there: working.length }
  if (stop === 'noMajority') {
    const hung = others.filter((other) => hungNames.has(other.name))
    if (hung.length > 0) return [bad('stopDiskHangs', { ...counts, names: namesOf(hung), needed })]
    const away = namesOf(others.filter(({ isWorking }) => !isWorking)) || '-'
    return [bad('stopNoMajority', { ...counts, away, needed })]
  }
  if (stop === 'lineCut') return [bad('stopLineCut', { name })]
  if (stop === 'noHardlock') return [bad('stopNoSuccessor', { name })]
  const successors = leaders.filter(mayTakeOver)
  const verdict =
    successors.length === 0
      ? warn('stopLastResort', { name, names: namesOf(leaders) })
      : ok('stopFine', { ...counts, names: namesOf(successors) })
  return [verdict, ...checkNextStart(patients, name)]
}

/**
 * Warns if the named member has refused to reload its configuration. Such a member can be stopped, but would fail to
 * start again.
 */
function checkNextStart(members: Facts['patients'], name: string): Finding[] {
  return problemsOf(members.find(({ status }) => status.name === name)?.health)
    .filter(({ code }) => code === 'reloadRefused')
    .map(({ severity: _, ...problem }) => ({
      ...warn('warning', { name, names: name, reason: problem.text }),
      problem,
    }))
}

function namesOf(voters: readonly Voter[]): string {
  return voters.map(({ name }) => name).join(', ')
}
