import { disksOf } from '@tranca/testbed/disks/disks-of'
import { networkOf } from '@tranca/testbed/network/network-of'
import type { Need } from '@tranca/testbed/scenarios/scenario'
import type { ManagedSystem } from '@tranca/testbed/system'

export interface Scene {
  readonly system: ManagedSystem
  /** Resolves when two thirds of the phase are over: a state lasts that long. */
  lasts(): Promise<void>
  /** Makes the log so much longer that a member which is away cannot get its entries from there. */
  growLog(): Promise<void>
}

/** A part of the run. One thing happens in it, and at its end all members are healthy again. */
export interface Phase {
  readonly name: string
  readonly needs: Need
  /** A leader that hangs, or that nobody hears, is noticed only by its silence. */
  readonly leaderIsSilent?: true
  run(scene: Scene): Promise<void>
}

/** Each sync of a slow disk takes so much longer. */
const SLOW_MS = 50

async function followerOf(system: ManagedSystem): Promise<string> {
  const leader = await system.leader()
  return system.members.find((member) => member !== leader)!
}

export const phases: readonly Phase[] = [
  { name: 'calm', needs: 'processes', run: async () => undefined },
  {
    name: 'rolling restart',
    needs: 'processes',
    async run({ system }) {
      const leader = await system.leader()
      for (const member of [...system.members.filter((each) => each !== leader), leader]) {
        await system.stop(member)
        await system.start(member)
        await system.whenHealthy()
      }
    },
  },
  {
    name: 'snapshot',
    needs: 'processes',
    async run({ system, growLog }) {
      const follower = await followerOf(system)
      await system.stop(follower)
      await growLog()
      await system.start(follower)
    },
  },
  {
    name: 'slow disk',
    needs: 'compiler',
    async run({ system, lasts }) {
      const leader = await system.leader()
      await disksOf(system).slow(leader, SLOW_MS)
      await lasts()
      await disksOf(system).goOn(leader)
    },
  },
  {
    name: 'hung disk',
    needs: 'compiler',
    async run({ system, lasts }) {
      const leader = await system.leader()
      await disksOf(system).hang(leader)
      await lasts()
      await disksOf(system).goOn(leader)
    },
  },
  {
    name: 'one-way cut',
    needs: 'network',
    leaderIsSilent: true,
    async run({ system, lasts }) {
      const network = networkOf(system)
      const leader = await system.leader()
      const others = system.members.filter((member) => member !== leader)
      await Promise.all(others.map((each) => network.cut(leader, each)))
      await lasts()
      await network.heal()
    },
  },
  {
    name: 'killed leader',
    needs: 'processes',
    async run({ system }) {
      const leader = await system.leader()
      await system.kill(leader)
      await system.load.answered()
      await system.start(leader)
    },
  },
  {
    name: 'replaced member',
    needs: 'processes',
    async run({ system }) {
      const follower = await followerOf(system)
      await system.recovery.lose([follower])
      await system.recovery.join([follower])
    },
  },
]
