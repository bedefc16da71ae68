import type { Random } from '@tranca/tool'
import type { Stage } from './fault.ts'
import { later } from './fault.ts'

/**
 * Founders are killed in their first moments, some of them again and again: a cluster that has served nobody begins all
 * the same.
 */
export function killFounders(stage: Stage, random: Random): void {
  if (random.chance(0.6)) return
  for (const member of stage.cluster.members) {
    const kills = random.integer(0, 2)
    for (let i = 0, atMs = 0; i < kills; i++) {
      atMs += random.exponential(80)
      const isMachine = random.chance(0.3)
      const downMs = random.chance(0.5) ? 0 : random.exponential(400)
      later(stage, atMs, () => {
        if (member.status === 'off') return
        member.restartMs = stage.world.schedule.nowMs + downMs
        stage.world.trace.say('--', `founder is killed: ${member.name}`)
        member.crash({ machine: isMachine })
      })
    }
  }
}
