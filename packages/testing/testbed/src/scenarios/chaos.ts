import { setTimeout as delay } from 'node:timers/promises'
import { networkOf } from '../network/network-of.ts'
import type { ManagedSystem } from '../system.ts'
import type { Trial } from '../trial.ts'
import type { Scenario } from './scenario.ts'

const MOMENTS = 4
const MOMENT_MS = [50, 1_200] as const
/** The share of moments after which clients get answers before the next fault. */
const CALM_PERCENT = 60

type Undo = () => Promise<void>

/** Each does something to a member, and says how to undo it. */
const faults: Readonly<Record<string, (trial: Trial<ManagedSystem>, member: string) => Promise<Undo>>> = {
  async killed({ system }, member) {
    await system.kill(member)
    return () => system.start(member)
  },
  async stopped({ system }, member) {
    await system.stop(member)
    return () => system.start(member)
  },
  async frozen({ system }, member) {
    await system.pause(member)
    return () => system.resume(member)
  },
  async 'cut off'({ system }, member) {
    const network = networkOf(system)
    const others = system.members.filter((other) => other !== member)
    await Promise.all(others.flatMap((each) => [network.cut(member, each), network.cut(each, member)]))
    return () => network.heal()
  },
  async deaf({ system }, member) {
    const network = networkOf(system)
    const others = system.members.filter((other) => other !== member)
    await Promise.all(others.map((each) => network.cut(each, member)))
    return () => network.heal()
  },
  async 'losing packets'({ system, random }, member) {
    const network = networkOf(system)
    await network.lose(member, random.integer(5, 40))
    return () => network.heal()
  },
  async 'far away'({ system, random }, member) {
    const network = networkOf(system)
    await network.delay(member, random.integer(5, 40))
    return () => network.heal()
  },
  /** Its clock stays wrong while other things happen to it. */
  async 'in another hour'({ system, random }, member) {
    system.clocks?.set(member, random.integer(-3_600, 3_600))
    return async () => undefined
  },
}

export const chaos: Scenario = {
  name: 'chaos',
  summary: 'random faults of all kinds, often several at once; --minutes and --seed say how long and which',
  needs: 'network',
  movesClocks: true,
  async run(trial) {
    const { system, random, signal } = trial
    await trial.fault(`${MOMENTS} moments`, async () => {
      // These pauses are the fault itself. They do not wait for anything.
      for (let moment = 0; moment < MOMENTS; moment++) {
        const victims = random.sample(system.members, random.integer(1, system.members.length))
        const undo: Undo[] = []
        for (const victim of victims) {
          const name = random.pick(Object.keys(faults))
          await trial.step(`${victim} ${name}`, async () => {
            undo.push(await faults[name]!(trial, victim))
          })
        }
        await delay(random.integer(...MOMENT_MS), undefined, { signal })
        await Promise.all(undo.map((each) => each()))
        // Only work that was acknowledged between two faults can be lost.
        if (random.chance(CALM_PERCENT / 100)) await system.load.answered()
      }
    })
    await trial.mend('all in order', async () => {
      for (const member of system.members) system.clocks?.set(member, 0)
    })
  },
}
