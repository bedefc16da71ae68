import type { NodeReport, NodeStatus } from '@tranca/client'
import type { Context } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { unknownMember } from '../errors.ts'
import { type MayLead, mayLead, mayLeadText } from '../may-lead.ts'

/** The most log entries that a member may be behind, and still count as ready to take over the leadership. */
const LAG_MAX = 1_000
const CLOCK_MS_MAX = 1_000

interface Successor {
  readonly id: number
  readonly name: string
  /** The reason why the member cannot take over the leadership now, or undefined if it can. */
  readonly obstacle?:
    | 'leads'
    | 'unreachable'
    | 'diskHangs'
    | 'learner'
    | 'drained'
    | 'witness'
    | 'noHardlock'
    | 'lags'
    | undefined
  readonly lag?: number | undefined
  readonly syncMs?: number | undefined
  readonly clockMs?: number | undefined
  readonly version?: string | undefined
  readonly hardlock?: MayLead | undefined
}

/** Prints which members could become the leader now, and why the others cannot. Returns true if any could. */
export function showSuccessors(context: Context, reports: readonly NodeReport[], wanted?: string): boolean {
  const { out } = context
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const leader = answered.find((status) => status.role === 'leader')
  if (leader === undefined) throw context.nobodyAnswered(reports)
  const all = leader.members.map((member) =>
    successor(
      leader,
      member,
      answered.find((one) => one.node === member.id),
    ),
  )
  const members = all.filter(
    ({ id, name }) => wanted === undefined || name === wanted || String(id) === wanted,
  )
  if (members.length === 0) throw unknownMember(wanted ?? '', all)
  const ready = members.filter((member) => member.obstacle === undefined)
  out.data({ leader: leader.name, ready: ready.map(({ name }) => name), members }, () => {
    out.table(
      ['node', 'takeOver', 'lag', 'sync', 'clock', 'version', 'hardlock'],
      members.map((member) => [
        member.name,
        member.obstacle === undefined ? out.yesNo(true) : out.word(member.obstacle),
        member.lag,
        member.syncMs === undefined ? undefined : `${member.syncMs.toFixed(1)} ms`,
        member.clockMs === undefined ? undefined : clockText(member.clockMs),
        member.version,
        member.hardlock && mayLeadText(context, member.hardlock),
      ]),
    )
    if (ready.length === 0) out.say('say.noSuccessor')
    else out.say('say.successors', { nodes: ready.map(({ name }) => name).join(', ') })
  })
  return ready.length > 0
}

/**
 * Returns why a member could not become the leader now.
 * Undefined means that it could, that it leads already, or that this is unknown.
 */
export function obstacleOf(reports: readonly NodeReport[], id: number): Successor['obstacle'] {
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const leader = answered.find((status) => status.role === 'leader')
  const member = leader?.members.find((one) => one.id === id)
  if (leader === undefined || member === undefined || leader.node === id) return undefined
  const said = answered.find((one) => one.node === id)
  return successor(leader, member, said).obstacle
}

function successor(
  leader: NodeStatus,
  member: NodeStatus['members'][number],
  said: NodeStatus | undefined,
): Successor {
  const { id, name, lag = 0 } = member
  const hardlock = mayLead(leader, id, said)
  const obstacle = () => {
    if (id === leader.node) return 'leads'
    if (said === undefined || !member.alive) return 'unreachable'
    if (member.hungMs !== undefined) return 'diskHangs'
    if (member.role !== 'voter') return 'learner'
    if (member.drained) return 'drained'
    if (member.witness) return 'witness'
    if (hardlock?.may === false) return 'noHardlock'
    return lag > LAG_MAX ? 'lags' : undefined
  }
  return {
    id,
    name,
    obstacle: obstacle(),
    lag,
    syncMs: said?.syncMs,
    clockMs: leader.clocks?.find((clock) => clock.member === id)?.aheadMs,
    version: said?.version,
    hardlock,
  }
}

function clockText(aheadMs: number): string {
  if (Math.abs(aheadMs) < CLOCK_MS_MAX) return 'ok'
  return `${aheadMs < 0 ? '-' : '+'}${formatDuration(Math.abs(aheadMs))}`
}
