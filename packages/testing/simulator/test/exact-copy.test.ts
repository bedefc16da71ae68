// Needs: time
// The one case in which no rule can keep two processes of one member apart: an exact copy, and a network that is cut so
// that each half of the cluster sees another one. What is promised then is that nobody is silent afterwards. See
// docs/decisions/2026-12-18-exact-copies.md.
import { connect, openAdmin } from '@tranca/client'
import { Random } from '@tranca/tool'
import t from 'tap'
import { Panel } from '../src/check/panel.ts'
import { addressOf, Cluster } from '../src/cluster/cluster.ts'
import type { Member } from '../src/cluster/member.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { namespace } from '../src/workload/namespace.ts'
import { unitsInForce } from '../src/workload/vendor.ts'
import type { Host } from '../src/world/host.ts'
import { World } from '../src/world/world.ts'
import { fairWeather } from './scene/weather.ts'

const patienceMs = 120_000

class Scene {
  readonly world: World
  readonly cluster: Cluster
  readonly #random: Random

  constructor(seed: number) {
    this.#random = new Random(seed)
    const weather = fairWeather([0.05, 0.3])
    this.world = new World(this.#random.fork(), weather, process.env.TRANCA_LOG ? console.log : undefined)
    // The checkers know one truth only, and there will be two.
    const panel = new Panel({ complain: () => {}, note: () => {}, contract: unitsInForce })
    const founders = [1, 2, 3].map(addressOf)
    const settings = {
      founders,
      timing: { heartbeatMs: 50, electionMs: 500 },
      checkpoint: { entries: 60, size: 1 << 20, keepSize: 30_000 },
      segmentSize: 128 * 1024,
    }
    this.cluster = new Cluster(this.world, panel, settings, { latencyMs: [0.05, 0.3] })
    this.cluster.keepUp()
  }

  /** Lets time pass until it is so. */
  async reach(what: string, isDone: () => boolean): Promise<void> {
    const endMs = this.world.schedule.nowMs + patienceMs
    let done = false
    await this.world.schedule.run(() => {
      done = isDone()
      return done || this.world.schedule.nowMs > endMs
    })
    if (!done) throw new Error(`${what}: not within ${patienceMs} ms`)
  }

  /** What is promised is waited for while time passes. */
  async awaits<T>(what: string, promise: Promise<T>): Promise<T> {
    let isOver = false
    const done = promise.finally(() => {
      isOver = true
    })
    done.catch(() => {})
    await this.reach(what, () => isOver)
    return done
  }

  /** Locks taken by a client that reaches these machines only. */
  async work(host: Host, addresses: readonly string[], count: number): Promise<void> {
    const options = clientOptions(this.world, host, this.#random)
    const session = await connect({ addresses, namespace, ...options })
    for (let i = 0; i < count; i++) await (await session.owner('u').lock(`${host.name}-${i}`)).release()
    await session.close()
  }

  async complaints(address: string): Promise<string> {
    const admin = openAdmin([address], clientOptions(this.world, this.world.addHost('asker'), this.#random))
    const answer = await admin.ask(address, 'health').catch(() => undefined)
    await admin.close()
    return answer?.health.reasons.join('; ') ?? ''
  }

  cut(some: readonly Host[], others: readonly Host[]): void {
    for (const one of some) {
      for (const other of others) {
        this.world.network.shut(one, other)
        this.world.network.shut(other, one)
      }
    }
  }
}

t.test(
  'an exact copy, each seen by another half of the cluster: both serve, and then nobody is silent',
  async (t) => {
    const scene = new Scene(7)
    const { cluster, world } = scene
    const [one, two, three] = cluster.members as [Member, Member, Member]
    await scene.reach('the cluster serves', () => cluster.isWhole && cluster.leader !== undefined)
    const first = world.addHost('c0')
    await scene.awaits('some work', scene.work(first, cluster.clientAddresses, 5))
    three.restartMs = Number.POSITIVE_INFINITY
    three.close()
    await scene.reach('n3 is off', () => three.status === 'off')
    await scene.reach('nobody misses it', () => cluster.leader !== undefined)

    const [copy] = cluster.haunt([three])
    const copyHost = world.hosts.find(({ name }) => name === copy!.name)!
    scene.cut([one.host, three.host], [two.host, copyHost])
    three.restartMs = 0
    await scene.reach('both halves lead', () => one.isServing || three.isServing)
    await scene.reach('the copy is taken for the member', () => copy!.tookPlace)
    const left = world.addHost('c1')
    const right = world.addHost('c2')
    scene.cut([left], [two.host, copyHost])
    scene.cut([right], [one.host, three.host])
    await scene.awaits('one half serves', scene.work(left, [one.address.client, three.address.client], 3))
    await scene.awaits('so does the other', scene.work(right, [two.address.client, copy!.client], 3))

    world.network.heal()
    for (const member of [one, two]) {
      const { client } = member.address
      let words = ''
      while (!/two histories|less than it had|remembers more|another process/.test(words)) {
        words = await scene.awaits(`${member.name} speaks`, scene.complaints(client))
        const { nowMs } = world.schedule
        await scene.reach('a moment', () => world.schedule.nowMs > nowMs + 100)
      }
      t.comment(`${member.name}: ${words}`)
    }
  },
)
