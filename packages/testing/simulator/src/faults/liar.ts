import type { Random } from '@tranca/tool'
import type { Host } from '../world/host.ts'
import { later, type Stage } from './fault.ts'

/**
 * For some time, one member sends impossible data, like a wrong program or a stranger with the key of a
 * member. The others refuse it and continue.
 */
export function liar({ world, cluster, ...stage }: Stage, random: Random): void {
  if (cluster.members.length < 3 || random.chance(0.85)) return
  const member = random.pick(cluster.members)
  const share = random.pick([0.02, 0.3, 1])
  const own = random.fork()
  const fromMs = random.between(1_000, 5_000)
  const untilMs = fromMs + random.between(200, 3_000)
  later({ world, cluster, ...stage }, fromMs, () => {
    world.trace.say('--', `${member.name} lies for ${Math.round(untilMs - fromMs)} ms`)
    const isSpared = (listener: Host): boolean =>
      (cluster.members.find(({ host }) => host === listener)?.replica?.applied ?? 0) === 0
    world.network.liar = { host: member.host, share, random: own, isSpared }
  })
  later({ world, cluster, ...stage }, untilMs, () => {
    world.network.liar = undefined
  })
}
