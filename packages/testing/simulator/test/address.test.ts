// Needs: time
/** Where the virtual address is when its owner is in trouble: with the times that the product promises, and never at two machines. */

import { openAdmin } from '@tranca/client'
import { Random } from '@tranca/tool'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import { OneOwner } from '../src/check/one-owner.ts'
import { Panel } from '../src/check/panel.ts'
import { addressOf, Cluster } from '../src/cluster/cluster.ts'
import type { Member } from '../src/cluster/member.ts'
import { Calls } from '../src/history/calls.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { Operator } from '../src/workload/operator.ts'
import { unitsInForce } from '../src/workload/vendor.ts'
import { Dongles } from '../src/world/dongles.ts'
import { SharedAddress } from '../src/world/shared-address.ts'
import { World } from '../src/world/world.ts'
import { fairWeather } from './scene/weather.ts'

const weather = fairWeather([0.1, 2])

/** Three members, two of them with dongles, and the address at their leader. */
async function addressed(seed: number) {
  const random = new Random(seed)
  const world = new World(random.fork(), weather, undefined)
  const { schedule, network } = world
  const complain = (checker: string, reason: string) => world.complain(checker, reason)
  const dongles = new Dongles([1, 2], () => schedule.nowMs)
  const sharedAddress = new SharedAddress({ schedule, network, random: random.fork() })
  const oneOwner = new OneOwner((reason) => complain('one owner', reason))
  const panel = new Panel({ complain, note: () => {}, contract: unitsInForce, hardlocks: dongles })
  const settings = {
    founders: [1, 2, 3].map(addressOf),
    timing: { heartbeatMs: 50, electionMs: 500 },
    checkpoint: { entries: 200, size: 1 << 20, keepSize: 30_000 },
    segmentSize: 128 * 1024,
  }
  const cluster = new Cluster(world, panel, settings, { latencyMs: [0.05, 0.3] }, { dongles, sharedAddress })
  const operator = new Operator({ world, cluster, calls: new Calls(() => schedule.nowMs) })
  cluster.keepUp()
  operator.start()
  operator.rest()
  /** Time until it is so, or undefined. After each event somebody looks who has the address. */
  const within = async (ms: number, isSo: () => boolean): Promise<number | undefined> => {
    const fromMs = schedule.nowMs
    let done = false
    await schedule.run(() => {
      oneOwner.look(sharedAddress.owners.map(({ name }) => name))
      done = isSo()
      return done || world.violation !== undefined || schedule.nowMs > fromMs + ms
    })
    return done ? schedule.nowMs - fromMs : undefined
  }
  const owner = () => cluster.members.find(({ host }) => host === sharedAddress.owners[0])
  const isProved = () => cluster.leader?.replica?.ledger.hardlocks.isMissing === false
  await within(60_000, () => operator.hasLicensed && isProved() && owner() === cluster.leader)
  await within(7_000, () => false)
  /** To the other member that has a hardlock. */
  const handOver = () => {
    const admin = openAdmin(cluster.clientAddresses, clientOptions(world, world.addHost('administrator')))
    admin.request({ op: 'leader.transfer', to: cluster.leader?.id === 1 ? 2 : 1 }).catch(() => undefined)
  }
  return { world, cluster, dongles, within, owner, handOver }
}

type Stage = Awaited<ReturnType<typeof addressed>>

/** Longer than anybody waits for. */
const awayMs = 20_000

const troubles: readonly [name: string, mostMs: number, strike: (stage: Stage, owner: Member) => void][] = [
  ['stopped in order', 300, (_, owner) => void owner.close()],
  ['asked to hand over', 500, ({ handOver }) => handOver()],
  ['killed', 500, (_, owner) => owner.crash({ machine: false })],
  ['without power', 850, (_, owner) => owner.crash({ machine: true })],
  ['hung', 850, (_, owner) => owner.host.freeze(awayMs)],
  [
    'cut off from the others',
    850,
    ({ world, cluster }, owner) => {
      for (const { host } of cluster.members.filter((one) => one !== owner)) {
        world.network.shut(host, owner.host)
        world.network.shut(owner.host, host)
      }
    },
  ],
  [
    'without its hardlock',
    awayMs,
    ({ dongles }, owner) => {
      for (const dongle of dongles.all)
        if (dongle.home === owner.id) dongles.change(dongle, { at: undefined })
    },
  ],
]

for (const [name, mostMs, strike] of troubles) {
  await t.test(`the owner is ${name}: the next leader has the address in time`, async (t) => {
    for (const seed of testSeeds(3)) {
      const stage = await addressed(seed)
      const before = stage.owner()!
      t.equal(before, stage.cluster.leader)
      before.restartMs = Number.POSITIVE_INFINITY
      strike(stage, before)
      const ms = await stage.within(awayMs, () => {
        const owner = stage.owner()
        return owner !== undefined && owner !== before
      })
      t.ok(ms !== undefined && ms <= mostMs, `after ${Math.round(ms ?? awayMs)} ms`)
      t.ok(stage.owner()?.isServing, 'it moves together with leadership')
      await stage.within(5_000, () => false)
      t.equal(stage.world.violation, undefined)
    }
  })
}

await t.test(
  'an owner that stalls until it is replaced gives the address up over its old connections',
  async (t) => {
    for (const seed of testSeeds(3)) {
      const { world, within, owner } = await addressed(seed)
      const before = owner()!
      // After this pause it names no lease, so its successor has to hear from it or to wait for the whole lifetime.
      before.host.freeze(400)
      await within(2_000, () => false)
      t.equal(owner(), before)
      const connections = [...world.network.connections].filter(({ kind }) => kind === 'peer')
      before.host.freeze(1_800)
      const ms = await within(awayMs, () => owner() !== undefined && owner() !== before)
      t.ok(ms !== undefined && ms > 1_800 && ms < 2_100, `after ${Math.round(ms ?? awayMs)} ms`)
      await within(2_000, () => false)
      const closed = connections.filter((connection) => !world.network.connections.has(connection))
      t.equal(closed.length, 0, 'on a busy machine, a new connection takes seconds')
      t.equal(world.violation, undefined)
    }
  },
)
