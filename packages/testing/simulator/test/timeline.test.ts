// Needs: time
/** Faults are drawn for a simulated cluster, and its time line is compared with what was done. */

import { connect, openAdmin } from '@tranca/client'
import { readHistory, timelineOf } from '@tranca/health/internal'
import { historyText, Wording } from '@tranca/messages'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import type { Member } from '../src/cluster/member.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { keyFile, product } from '../src/workload/vendor.ts'
import type { Host } from '../src/world/host.ts'
import { finish, pass } from '../src/world/reach.ts'
import { calmCluster } from './scene/calm-cluster.ts'

const english = new Wording('en')
const TTL_MS = 8_000
/** A fault is noticed late, and an election takes its time. */
const TOLERANCE_MS = 5_000
/** An idle leader writes so often. */
const IDLE_MS = 10_000

async function scene(seed: number, size = 3) {
  const { world, cluster, random } = await calmCluster(seed, { size })
  const done = <T>(work: Promise<T>): Promise<T> => finish(world, 'a request', work)
  const watch = world.addHost('admin')
  for (const { host } of cluster.present) host.jump(watch.wallMs() - host.wallMs())
  const admin = openAdmin(cluster.clientAddresses, clientOptions(world, watch))
  await pass(world, 2_000)
  await done(admin.request({ op: 'key.install', file: keyFile(1) }))
  const host = world.addHost('erp')
  const options = { ...clientOptions(world, host), addresses: cluster.clientAddresses, ttlMs: TTL_MS }
  const erp = await done(connect({ ...options, client: 'erp-1', namespace: 'shop' }))
  const signIn = (user: string) =>
    done(erp.request({ op: 'license.checkout', owner: user, user, product: product.full }))
  for (const user of ['ana', 'bia', 'caio']) await signIn(user)
  await pass(world, 12_000)
  const startMs = watch.wallMs()
  const known = (await done(readHistory(admin))).lines[0]!.id
  const history = async () => {
    const all = await done(readHistory(admin))
    return { ...all, lines: all.lines.filter(({ id }) => id > known) }
  }
  return {
    world,
    cluster,
    random,
    admin,
    erp,
    host,
    done,
    signIn,
    startMs,
    history,
    follower: () => cluster.present.find((member) => member !== cluster.leader && member.isUp)!,
    incidents: async () => timelineOf(await history()).filter(({ incident }) => incident !== undefined),
    kill(member: Member, ms: number): void {
      member.crash({ machine: random.pick([true, false]) })
      member.restartMs = world.schedule.nowMs + ms
    },
    cut(one: Host, ms: number): void {
      for (const other of cluster.present) {
        world.network.shut(one, other.host)
        world.network.shut(other.host, one)
      }
      world.schedule.at(world.schedule.nowMs + ms, () => world.network.heal())
    },
  }
}

type Scene = Awaited<ReturnType<typeof scene>>

const USERS = '3 users lost their licenses: ana, bia, caio'
const LOST = `sessions of erp-1 were lost during or just after the time without service; ${USERS}`

function takeMajority({ cluster, random }: Scene, take: (member: Member) => void): string[] {
  const survivor = random.pick(cluster.present)
  const others = cluster.present.filter((member) => member !== survivor)
  others.forEach(take)
  const names = others.map(({ name }) => name).join(', ')
  return [`no service: there was no majority, because ${survivor.name} did not reach ${names}`, LOST]
}

function takeOne({ cluster, random }: Scene, take: (member: Member) => void): string[] {
  const member = random.pick(cluster.present)
  take(member)
  return [`${member.name} was away`]
}

/** Each one lasts for `ms`, and returns what the time line must say. */
const faults: Readonly<Record<string, (scene: Scene, ms: number) => string[] | Promise<string[]>>> = {
  'nothing happens': async ({ done, erp }) => {
    await done(erp.close())
    return []
  },
  'a member is killed': (one, ms) => takeOne(one, (member) => one.kill(member, ms)),
  'a member is cut off': (one, ms) => takeOne(one, ({ host }) => one.cut(host, ms)),
  'a member is paused': (one, ms) => takeOne(one, ({ host }) => host.freeze(ms)),
  'the majority is killed': (one, ms) => takeMajority(one, (member) => one.kill(member, ms)),
  'the majority is paused': (one, ms) => takeMajority(one, ({ host }) => host.freeze(ms)),
  'all are killed': ({ cluster, kill }, ms) => {
    for (const member of cluster.present) kill(member, ms)
    return ['no service: all or most members were stopped (counted from the last write)', LOST]
  },
  'the ERP is cut off': ({ cut, host }, ms) => {
    cut(host, ms)
    return [`sessions of erp-1 were lost; ${USERS}`]
  },
  'the licenses run out': async ({ signIn }) => {
    for (const user of ['eva', 'davi', 'eva']) await signIn(user).catch(() => undefined)
    return ['Full (4000) had no free unit; 2 users were refused: davi, eva']
  },
}

await t.test('the time line says what was done, when, and to whom', async (t) => {
  const all = Object.entries(faults)
  for (const seed of testSeeds(all.length)) {
    const one = await scene(seed)
    const [name, fault] = all[seed % all.length]!
    const ms = one.random.pick([15_000, 25_000])
    const expected = await fault(one, ms)
    await pass(one.world, ms + TTL_MS + TOLERANCE_MS)
    const found = await one.incidents()
    t.strictSame(
      found.map((entry) => historyText(english, entry)).sort(),
      expected.sort(),
      `seed ${seed}: ${name}`,
    )
    for (const { kind, reason, atMs, untilMs } of found.filter(({ namespace }) => namespace === undefined)) {
      const [early, late] = [one.startMs - atMs, untilMs! - one.startMs - ms].map(Math.abs)
      const isRight = early! < TOLERANCE_MS + (reason === 'stopped' ? IDLE_MS : 0) && late! < TOLERANCE_MS
      t.ok(isRight, `seed ${seed}: ${kind} is off by ${early} and ${late} ms`)
    }
    if (expected.includes(LOST)) {
      const [loss, outage] = found
      t.equal(loss!.atMs, outage!.atMs, `seed ${seed}: lost in the outage`)
    }
    if (expected.length === 0) t.strictSame((await one.history()).lines, [])
    t.equal(one.world.violation, undefined)
  }
})

await t.test('a failed hand-over leaves no line, and a new leader continues an absence', async (t) => {
  const { world, admin, done, kill, follower, history } = await scene(1)
  const dead = follower()
  kill(dead, 20_000)
  await t.rejects(done(admin.request({ op: 'leader.transfer', to: dead.id })))
  await pass(world, 6_000)
  const next = follower()
  await done(admin.request({ op: 'leader.transfer', to: next.id }))
  await pass(world, 20_000)
  t.strictSame((await history()).lines.map(({ kind, name }) => `${kind} ${name}`).reverse(), [
    `absence.began ${dead.name}`,
    `leader.handedOver ${next.name}`,
    `leader.changed ${next.name}`,
    `member.started ${dead.name}`,
    `absence.ended ${dead.name}`,
  ])
})

await t.test('the absences of a flapping member become one entry, and so do its starts', async (t) => {
  const { world, kill, follower, history } = await scene(1)
  const flapping = follower()
  for (let times = 0; times < 8; times++) {
    kill(flapping, 6_000)
    await pass(world, 10_000)
  }
  const entries = timelineOf(await history())
  const counts = (kind: string) => entries.filter((one) => one.kind === kind).map(({ count = 1 }) => count)
  t.strictSame([counts('absence.ended'), counts('member.started')], [[3, 1, 1, 1, 1, 1], [8]])
})

await t.test('a single member reports its own pause, and a forced release names the holder', async (t) => {
  const { world, cluster, erp, done, history } = await scene(1, 1)
  await done(erp.owner('rui').lock('SC5'))
  await done(erp.request({ op: 'holding.forceRelease', kind: 'lock', name: 'SC5', reason: 'at lunch' }))
  await done(erp.close())
  await pass(world, 1_000)
  cluster.leader!.host.freeze(20_000)
  await pass(world, 26_000)
  t.strictSame(
    timelineOf(await history()).map((entry) => historyText(english, entry)),
    [
      `no service: the leader ${cluster.leader!.name} was paused, and no other member took over`,
      "'SC5' was taken away from rui (lock erp-1): at lunch",
    ],
  )
})

await t.test('a new cluster has no fault, and a shortage lasts until a unit is free', async (t) => {
  const { world, erp, admin, done, signIn, incidents } = await scene(1, 1)
  t.strictSame(timelineOf(await done(readHistory(admin)), { onlyFaults: true }), [])
  const minutes = async () =>
    (await incidents()).map(({ atMs, untilMs }) => untilMs && Math.round((untilMs - atMs) / 60_000))
  await t.rejects(signIn('eva'))
  await pass(world, 120_000)
  t.strictSame(await minutes(), [undefined])
  await done(erp.close())
  await pass(world, 40_000)
  t.strictSame(await minutes(), [2])
})
