import { setTimeout as delay } from 'node:timers/promises'
import { gatherFacts } from './gather.ts'
import type { SettlementFacts } from './types.ts'

/**
 * The number of polls, and the pause between them, while waiting for clients to count the rows of their tables
 * `tranca_numbers`. Clients ask the cluster every two seconds whether they should count.
 */
const COUNT_WAIT = { times: 10, ms: 500 }

/**
 * Calls {@link gatherFacts}, and repeats the call for up to five seconds while clients are still counting the rows of
 * their tables `tranca_numbers`.
 */
export async function gatherWhenCounted(...given: Parameters<typeof gatherFacts>): Promise<SettlementFacts> {
  for (let times = 0; ; times += 1) {
    const facts = await gatherFacts(...given)
    const isCounting = facts.counters.some(({ tables }) => tables.some((one) => one.isCounting))
    if (!isCounting || times === COUNT_WAIT.times) return facts
    await delay(COUNT_WAIT.ms)
  }
}
