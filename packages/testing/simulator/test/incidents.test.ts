// Needs: time
/**
 * Tests the report of incidents: a simulated cluster with hardlocks and health checks suffers faults during a night,
 * and the report of the next morning must describe them.
 */

import { connect, openAdmin } from '@tranca/client'
import { evaluate, findingTitle, incidentsOf, readHistory, storyOf } from '@tranca/health/internal'
import type { Style } from '@tranca/health/texts'
import { formatDuration, historyText, Wording } from '@tranca/messages'
import { Random } from '@tranca/tool'
import t from 'tap'
import { Panel } from '../src/check/panel.ts'
import { addressOf, Cluster } from '../src/cluster/cluster.ts'
import { Calls } from '../src/history/calls.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { Operator } from '../src/workload/operator.ts'
import { product, unitsInForce } from '../src/workload/vendor.ts'
import { Dongles } from '../src/world/dongles.ts'
import type { Host } from '../src/world/host.ts'
import { finish, pass, reach } from '../src/world/reach.ts'
import { World } from '../src/world/world.ts'
import { fairWeather } from './scene/weather.ts'

const english = new Wording('en')
const style: Style = {
  language: 'en',
  moment: String,
  date: String,
  duration: formatDuration,
  number: String,
  day: String,
  said: String,
}

const HEALTHY_MACHINE = {
  runtime: 'v24.11.0',
  user: 'tranca',
  configured: [1, 2, 3].map(addressOf),
  settings: {},
  peers: [],
  certificates: [],
  disks: [],
  foreignFiles: [],
}

/** A simulated cluster whose members run the health checks. */
class CheckedWorld extends World {
  override nodeEnvironment(host: Host) {
    const run = async (request: { address: string }) => {
      const admin = openAdmin([request.address], clientOptions(this, host))
      const ask = admin.ask.bind(admin)
      // A real member examines its machine with real I/O, which would race with the simulated time. So the simulation
      // uses a fixed, healthy result.
      const examination = { ...HEALTHY_MACHINE, wallMs: host.wallMs() }
      admin.ask = ((address, op, options) =>
        op === 'node.examine' ? Promise.resolve({ examination }) : ask(address, op, options)) as typeof ask
      return evaluate(admin, request, host.wallMs()).finally(() => admin.close())
    }
    return { ...super.nodeEnvironment(host), evaluator: { run, release() {} } }
  }
}

/**
 * Starts three simulated members, of which n1 and n2 have a license dongle (hardlock), and runs them for a while
 * without faults.
 */
async function evening() {
  const world = new CheckedWorld(new Random(7), fairWeather([0.1, 2]), undefined)
  const dongles = new Dongles([1, 2], () => world.schedule.nowMs)
  const panel = new Panel({
    complain: (checker, reason) => world.complain(checker, reason),
    note: () => {},
    contract: unitsInForce,
    hardlocks: dongles,
  })
  const settings = {
    founders: [1, 2, 3].map(addressOf),
    timing: { heartbeatMs: 200, electionMs: 1_000 },
    checkpoint: { entries: 200, size: 1 << 20, keepSize: 30_000 },
    segmentSize: 128 * 1024,
  }
  const cluster = new Cluster(world, panel, settings, { latencyMs: [0.05, 0.3] }, { dongles })
  const desk = world.addHost('desk')
  for (const { host } of cluster.present) host.jump(desk.wallMs() - host.wallMs())
  const operator = new Operator({ world, cluster, calls: new Calls(() => world.schedule.nowMs) })
  cluster.keepUp()
  operator.start()
  operator.rest()
  await reach(world, () => operator.hasLicensed)
  await pass(world, 120_000)
  const options = clientOptions(world, desk)
  const done = <T>(work: Promise<T>): Promise<T> => finish(world, 'a request', work)
  const admin = openAdmin(cluster.clientAddresses, options)
  const erp = await done(connect({ ...options, addresses: cluster.clientAddresses, namespace: 'shop' }))
  const fromMs = desk.wallMs()
  return {
    world,
    cluster,
    dongles,
    admin,
    done,
    signIn: (user: string) =>
      done(erp.request({ op: 'license.checkout', owner: user, user, product: product.full })),
    incidents: async () => incidentsOf(await done(readHistory(admin)), { fromMs }).reverse(),
  }
}

await t.test('a pulled hardlock and a power cut are two incidents, with the refused users', async (t) => {
  const { world, cluster, dongles, signIn, incidents } = await evening()
  const first = cluster.leader!
  const dongle = dongles.all.find(({ home }) => home === first.id)!
  dongles.change(dongle, { at: undefined })
  await pass(world, 60_000)
  const second = cluster.leader!
  second.crash({ machine: true })
  second.restartMs = world.schedule.nowMs + 80_000
  await pass(world, 40_000)
  for (const user of ['bia', 'ana', 'bia']) await t.rejects(signIn(user), { code: 'noHardlock' })
  const lasting = (await incidents()).at(-1)!
  t.equal(lasting.isLasting, true)
  t.match(storyOf(lasting, english, style).title, /^New licenses are stopped\./)
  await pass(world, 60_000)
  dongles.change(dongle, { at: first.id })
  await pass(world, 120_000)

  const night = await incidents()
  const stories = night.map((incident) => storyOf(incident, english, style))
  t.strictSame(
    stories.map(({ title, notes }) => [title.replace(/about 1m[^.]*/, 'about a minute'), ...notes]),
    [
      [`leadership goes to ${second.name}: the leader has no hardlock`],
      [
        `New licenses stopped for about a minute. Cause: No member has a hardlock that works; ${second.name} was away`,
        'licenses were refused (no hardlock); 2 users: ana, bia; namespace shop',
      ],
    ],
  )
  t.strictSame(
    night.map(({ severity, isLasting, isPlanned }) => [severity, isLasting, isPlanned]),
    [
      ['warn', undefined, undefined],
      ['bad', undefined, undefined],
    ],
  )
  const texts = night[1]!.entries.map((one) =>
    historyText(english, { ...one, title: findingTitle(one, style) }),
  )
  t.strictSame(texts, [...new Set(texts)], 'no two entries are the same')
  t.notMatch(texts.join('\n'), /Plug one in/)
  t.equal(world.violation, undefined)
})

await t.test('a promote is no incident, and a restart after a drain is a planned one', async (t) => {
  const { world, cluster, admin, done, incidents } = await evening()
  const first = cluster.leader!
  await done(admin.request({ op: 'leader.transfer', to: 3 - first.id }))
  await pass(world, 40_000)
  t.strictSame(await incidents(), [])
  await done(admin.request({ op: 'member.drain', id: first.id }))
  first.crash({ machine: true })
  first.restartMs = world.schedule.nowMs + 50_000
  await pass(world, 70_000)
  t.strictSame(
    (await incidents()).map(({ isPlanned }) => isPlanned),
    [true],
  )
})
