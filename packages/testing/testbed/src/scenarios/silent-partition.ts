import { setTimeout as delay } from 'node:timers/promises'
import { nowMs } from '../clock.ts'
import { networkOf } from '../network/network-of.ts'
import { returnInPeace } from './return-in-peace.ts'
import type { Scenario } from './scenario.ts'

/**
 * TCP repeats lost data after pauses that become twice as long each time. After this cut, it would send again after 25
 * s, and repeat a connection attempt after 31 s. So if the member returns earlier, the members themselves have noticed
 * it.
 */
const CUT_MS = 16_000
/** If the return causes a problem, it appears within some election time-outs. */
const WATCHED_MS = 3_000
/**
 * Enough for some election time-outs and the missed entries. TCP alone would need 8 s. To both comes what the same look
 * takes on this machine before the cut.
 */
const RETURN_MS = 6_000

export const silentPartition: Scenario = {
  name: 'silent-partition',
  summary: `the leader is cut off for ${CUT_MS / 1_000} s (or --cut) without an error; it must return without an election`,
  needs: 'network',
  async run(trial) {
    const { system, signal, cutMs = CUT_MS } = trial
    const network = networkOf(system)
    let lookMs = 0
    await returnInPeace(trial, {
      leave: async (leader) => {
        const startMs = nowMs()
        await system.whenHealthy()
        await system.load.answered()
        lookMs = Math.round(nowMs() - startMs)
        const others = system.members.filter((member) => member !== leader)
        await trial.fault(`${leader} cut off`, async () => {
          await Promise.all(others.flatMap((each) => [network.cut(leader, each), network.cut(each, leader)]))
        })
        // This pause is the fault itself. It does not wait for anything.
        await delay(cutMs, undefined, { signal })
      },
      comeBack: async (leader) => {
        let healedMs = 0
        await trial.mend('healed', async () => {
          await network.heal()
          healedMs = nowMs()
        })
        const tookMs = Math.round(nowMs() - healedMs)
        await trial.step('watched', () => delay(WATCHED_MS, undefined, { signal }))
        const maxMs = RETURN_MS + lookMs
        return tookMs > maxMs
          ? `${leader} was back ${tookMs} ms after the cut, not in ${maxMs} ms`
          : undefined
      },
    })
  },
}
