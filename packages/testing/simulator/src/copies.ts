import type { Random } from '@tranca/tool'
import type { Cluster } from './cluster/cluster.ts'
import { lastingComplaints } from './cluster/health.ts'
import { type Files, filesOf, rebuild } from './cluster/rebuild.ts'
import { reach } from './world/reach.ts'
import type { World } from './world/world.ts'

/** After this time at rest, the ledger has the present start of each member. */
const recordedMs = 500

/**
 * As the manual says, each member is stopped, copied and started again, one after the other. Then the copies alone come
 * back, on other machines, in any order: all serve again, with everything that the last copy has, and all are healthy.
 * Answers what is wrong.
 */
export async function bringBackCopies(
  world: World,
  cluster: Cluster,
  random: Random,
): Promise<string | undefined> {
  const copies = new Map<number, Files>()
  let copied = 0
  for (const member of shuffled(cluster.present, random)) {
    const calmMs = world.schedule.nowMs + recordedMs
    await reach(world, () => world.schedule.nowMs >= calmMs)
    const before = cluster.startsOf(member.id)
    member.restartMs = Number.POSITIVE_INFINITY
    const { replica } = member
    member.close()
    if (!(await reach(world, () => member.status === 'off')))
      return `${member.name} does not stop for its copy`
    copies.set(member.id, filesOf(member))
    // What the others commit while this one stops is not in its copy.
    copied = Math.max(copied, replica?.raft.commit ?? 0)
    member.restartMs = 0
    // The leader has written its start down: later copies of the others know of it.
    const isBack = () => allVote(cluster) && cluster.startsOf(member.id) > before
    if (!(await reach(world, isBack))) return `${member.name} does not come back after its copy`
  }
  const { world: later, cluster: second } = rebuild({ world, cluster }, copies, random)
  for (const member of second.members) member.restartMs = random.chance(0.3) ? 0 : random.between(0, 8_000)
  second.keepUp()
  const isWell = () => allVote(second) && second.present.filter((member) => member.isServing).length === 1
  if (!(await reach(later, isWell))) {
    const states = second.members.map(
      ({ name, status, replica }) => `${name} ${status} ${replica?.leadership.role ?? 'waits'}`,
    )
    return later.violation?.reason ?? `the copies do not serve: ${states.join(', ')}`
  }
  if (second.leader!.replica!.applied < copied) return 'the copies serve with less than the last one had'
  const complaints = await lastingComplaints(later, second)
  return complaints.length === 0 ? undefined : `the copies serve, but are not well: ${complaints.join('; ')}`
}

function allVote(cluster: Cluster): boolean {
  return cluster.present.every((member) => member.isUp && cluster.hasVote(member))
}

function shuffled<T>(list: readonly T[], random: Random): T[] {
  return list
    .map((one) => ({ one, at: random.fraction() }))
    .sort((a, b) => a.at - b.at)
    .map(({ one }) => one)
}
