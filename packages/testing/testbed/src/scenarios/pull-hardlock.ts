import type { ManagedSystem } from '../system.ts'
import type { Trial } from '../trial.ts'
import type { Scenario } from './scenario.ts'

interface Scene {
  readonly trial: Trial<ManagedSystem>
  readonly leader: string
  readonly other: string
}

/** One for each trial, in this order. */
const acts: readonly ((scene: Scene) => Promise<void>)[] = [
  ({ trial, leader }) =>
    trial.fault(`the hardlock of ${leader}, which leads, is pulled`, async () => {
      trial.system.hardlocks!.pull(leader)
      await trial.system.nextLeader(leader)
    }),
  async ({ trial, leader, other }) => {
    await trial.fault(`the hardlock of ${other} is pulled, and ${leader} is killed`, async () => {
      trial.system.hardlocks!.pull(other)
      await trial.system.kill(leader)
    })
    await trial.step(`${leader} started`, () => trial.system.start(leader))
  },
  ({ trial }) =>
    trial.fault('all hardlocks are pulled for a moment', async () => {
      const { hardlocks, members, load } = trial.system
      for (const member of members) hardlocks!.pull(member)
      await load.answered()
      for (const member of members) hardlocks!.plug(member)
    }),
  ({ trial, leader }) =>
    trial.fault(`the hardlock of ${leader}, which leads, goes in and out`, async () => {
      const { hardlocks, load } = trial.system
      for (let times = 0; times < 5; times++) {
        hardlocks!.pull(leader)
        await load.answered()
        hardlocks!.plug(leader)
        await load.answered()
      }
    }),
  ({ trial, leader, other }) =>
    trial.fault(`the hardlock of ${leader}, which leads, is carried to ${other}`, async () => {
      trial.system.hardlocks!.pull(other)
      trial.system.hardlocks!.carry(leader, other)
      await trial.system.nextLeader(leader)
    }),
]

export const pullHardlock: Scenario = {
  name: 'pull-hardlock',
  summary: 'simulated hardlocks are removed and moved: from the leader, from another member, from all',
  needs: 'processes',
  hasHardlocks: true,
  async run(trial) {
    const { system, number, random } = trial
    const leader = await system.leader()
    const other = random.pick(system.members.filter((member) => member !== leader))
    await acts[(number - 1) % acts.length]!({ trial, leader, other })
    await trial.mend('every hardlock is in its own machine', async () => {
      for (const member of system.members) system.hardlocks!.plug(member)
    })
  },
}
