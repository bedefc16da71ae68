import { setTimeout as delay } from 'node:timers/promises'
import { returnInPeace } from './return-in-peace.ts'
import type { Scenario } from './scenario.ts'

/** Long enough for hundreds of heartbeats of the new leader in the sockets of the frozen one. */
const PAUSED_MS = 17_000
/** If the return causes a problem, it appears within some election time-outs. */
const WATCHED_MS = 5_000

export const returnUnderLoad: Scenario = {
  name: 'return-under-load',
  summary: `the leader is frozen for ${PAUSED_MS / 1_000} s under load (SIGSTOP); its return must not cause another election`,
  needs: 'processes',
  async run(trial) {
    const { system, signal } = trial
    await returnInPeace(trial, {
      leave: async (leader) => {
        await trial.fault(`${leader} stopped`, () => system.pause(leader))
        // This pause is the fault itself. It does not wait for anything.
        await delay(PAUSED_MS, undefined, { signal })
      },
      comeBack: async (leader) => {
        await trial.mend(`${leader} goes on`, async () => {
          await system.resume(leader)
          await delay(WATCHED_MS, undefined, { signal })
        })
        return undefined
      },
    })
  },
}
