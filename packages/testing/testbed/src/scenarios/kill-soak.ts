import { setTimeout as delay } from 'node:timers/promises'
import type { PlainScenario } from './scenario.ts'

const KILLS = 8
const ALL_PERCENT = 20
/** The time from a kill to the start of the same member. After the longest ones, the others have noticed. */
const DOWN_MS = [0, 600] as const
/** The share of kills that do not wait until clients get answers. So members are also killed while they start. */
const AT_ONCE_PERCENT = 30
const UP_MS = [0, 600] as const

export const killSoak: PlainScenario = {
  name: 'kill-soak',
  summary: `random members are killed ${KILLS} times (SIGKILL), sometimes all of them, also while they start`,
  needs: 'processes',
  async run(trial) {
    const { system, random, signal } = trial
    const { members } = system
    await trial.fault(`${KILLS} kills`, async () => {
      // These pauses are the fault itself. They do not wait for anything.
      for (let kill = 0; kill < KILLS; kill++) {
        const count = random.chance(ALL_PERCENT / 100)
          ? members.length
          : random.integer(1, members.length - 1)
        const victims = random.sample(members, count)
        const downMs = victims.map(() => random.integer(...DOWN_MS))
        await trial.step(`${victims.join(', ')} killed`, async () => {
          await Promise.all(victims.map((victim) => system.kill(victim)))
        })
        await Promise.all(
          victims.map(async (victim, position) => {
            await delay(downMs[position], undefined, { signal })
            await system.start(victim)
          }),
        )
        // Only work that was acknowledged between two kills can be lost.
        if (!random.chance(AT_ONCE_PERCENT / 100)) await system.load.answered()
        await delay(random.integer(...UP_MS), undefined, { signal })
      }
    })
    await trial.mend('waiting for all members', async () => undefined)
  },
}
