// Needs: time
/** What becomes of a cluster when hardlocks go: with the times that the product promises. */

import { openAdmin } from '@tranca/client'
import { factsOf } from '@tranca/health'
import { lossesIn } from '@tranca/health/internal'
import { Random } from '@tranca/tool'
import t from 'tap'
import { Panel } from '../src/check/panel.ts'
import { addressOf, Cluster } from '../src/cluster/cluster.ts'
import type { Member } from '../src/cluster/member.ts'
import { Calls } from '../src/history/calls.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { Operator } from '../src/workload/operator.ts'
import { unitsInForce } from '../src/workload/vendor.ts'
import { type Dongle, Dongles } from '../src/world/dongles.ts'
import { finish } from '../src/world/reach.ts'
import { World } from '../src/world/world.ts'
import { fairWeather } from './scene/weather.ts'

const weather = fairWeather([0.1, 2])

/** Three members, some of them with dongles, and a license key that asks for one, unless `isAsked` is false. */
async function licensed(keyed: readonly number[], isAsked = true, seed = 7) {
  const world = new World(new Random(seed), weather, undefined)
  const { schedule } = world
  const dongles = new Dongles(keyed, () => schedule.nowMs)
  const panel = new Panel({
    complain: (checker, reason) => world.complain(checker, reason),
    note: () => {},
    contract: unitsInForce,
    hardlocks: dongles,
  })
  const settings = {
    founders: [1, 2, 3].map(addressOf),
    timing: { heartbeatMs: 50, electionMs: 500 },
    checkpoint: { entries: 200, size: 1 << 20, keepSize: 30_000 },
    segmentSize: 128 * 1024,
  }
  const cluster = new Cluster(world, panel, settings, { latencyMs: [0.05, 0.3] }, isAsked ? { dongles } : {})
  const operator = new Operator({ world, cluster, calls: new Calls(() => schedule.nowMs) })
  cluster.keepUp()
  operator.start()
  operator.rest()
  /** Time until it is so, or undefined. */
  const within = async (ms: number, isSo: () => boolean): Promise<number | undefined> => {
    const fromMs = schedule.nowMs
    let done = false
    await schedule.run(() => {
      done = isSo()
      return done || world.violation !== undefined || schedule.nowMs > fromMs + ms
    })
    return done ? schedule.nowMs - fromMs : undefined
  }
  const isMissing = () => cluster.leader?.replica?.ledger.hardlocks.isMissing
  const dongleOf = (member: number): Dongle => dongles.all.find(({ home }) => home === member)!
  const settled = () =>
    operator.hasLicensed &&
    isMissing() === false &&
    dongles.serves(cluster.leader?.id ?? 0) &&
    cluster.leader!.replica!.ledger.hardlocks.enrolled.size === keyed.length &&
    cluster.leader!.replica!.ledger.hardlocks.escrows.length > 0
  await within(40_000, isAsked ? settled : () => operator.hasLicensed)
  // Members have let their devices answer, and have told each other.
  await within(7_000, () => false)
  return { world, cluster, dongles, within, isMissing, dongleOf }
}

await t.test('a leader that loses its dongle hands over to a member that has one', async (t) => {
  const { world, cluster, dongles, within, dongleOf } = await licensed([1, 2])
  const before = cluster.leader!.id
  const term = cluster.leader!.replica!.leadership.term
  dongles.change(dongleOf(before), { at: undefined })
  t.equal(
    await within(9_000, () => cluster.leader?.id !== before),
    undefined,
    'it may come back for ten seconds',
  )
  const ms = await within(9_000, () => cluster.leader !== undefined && cluster.leader.id !== before)
  t.ok(ms !== undefined && dongles.serves(cluster.leader!.id), `then a member with a dongle leads: ${ms}`)
  t.equal(cluster.leader!.replica!.leadership.term, term + 1, 'by one election')
  t.equal(world.violation, undefined)
})

await t.test('a leader whose dongle is struck hands over, and leads again when it is accepted', async (t) => {
  const { world, cluster, dongles, within, dongleOf } = await licensed([1, 2])
  const before = cluster.leader!
  const { serial } = dongleOf(before.id)
  const strike = (isStruck: boolean) =>
    cluster.leader!.replica!.proposeDuty({ op: 'hardlock.struck', serial, isStruck, by: 'ana' })
  strike(true)
  const isOther = () => cluster.leader !== undefined && cluster.leader !== before
  t.ok((await within(20_000, isOther)) !== undefined && dongles.serves(cluster.leader!.id))
  const other = cluster.leader!
  other.restartMs = Number.POSITIVE_INFINITY
  other.crash({ machine: true })
  await within(20_000, () => cluster.leader !== undefined)
  const isMissing = () => cluster.leader?.replica?.ledger.hardlocks.isMissing
  t.ok(
    (await within(5_000, () => isMissing() === true)) !== undefined,
    'no other one has a dongle that counts',
  )
  strike(false)
  const isBack = () => cluster.leader === before && isMissing() === false
  t.ok((await within(10_000, isBack)) !== undefined, 'the dongle counts again')
  t.equal(world.violation, undefined)
})

await t.test(
  'the cluster is without a hardlock after the loss of one only if that was predicted',
  async (t) => {
    for (const keyed of [[1], [1, 2]]) {
      const { world, cluster, dongles, within, isMissing, dongleOf } = await licensed(keyed)
      const admin = openAdmin(cluster.clientAddresses, clientOptions(world, world.addHost('doctor')))
      const { best } = factsOf(await finish(world, 'status', admin.statusOfAll()))!
      const loss = lossesIn(best).find(({ kind, name }) => kind === 'hardlock' && name === best.name)!
      t.equal(loss.stop, keyed.length === 1 ? 'noHardlock' : undefined)
      dongles.change(dongleOf(best.node), { at: undefined })
      await within(20_000, () => false)
      t.equal(isMissing(), loss.stop !== undefined)
    }
  },
)

await t.test('a dongle that is back in time changes nothing', async (t) => {
  const { cluster, dongles, within, dongleOf } = await licensed([1, 2])
  const leader = cluster.leader!
  for (let times = 0; times < 4; times++) {
    dongles.change(dongleOf(leader.id), { at: undefined })
    await within(3_000, () => false)
    dongles.change(dongleOf(leader.id), { at: leader.id })
    await within(3_000, () => false)
  }
  t.equal(cluster.leader, leader)
})

/** Time without a leader after the leader's process was killed. */
async function failover({ cluster, within }: Awaited<ReturnType<typeof licensed>>): Promise<number> {
  const before = cluster.leader!
  before.restartMs = Number.POSITIVE_INFINITY
  before.crash({ machine: false })
  return (await within(10_000, () => cluster.leader !== undefined)) ?? Number.POSITIVE_INFINITY
}

await t.test('a leader dies: a hardlock costs an election no time, nor does a slow one', async (t) => {
  const plainMs = await failover(await licensed([1, 2], false))
  for (const answerMs of [20, 300]) {
    const stage = await licensed([1, 2])
    for (const dongle of stage.dongles.all) stage.dongles.change(dongle, { answerMs })
    const ms = await failover(stage)
    t.ok(ms <= plainMs + 10, `${ms} ms with answers in ${answerMs} ms, ${plainMs} ms without a hardlock`)
    t.ok(stage.dongles.serves(stage.cluster.leader!.id))
  }
})

/** @returns whether each voted for itself, and the time until one led */
async function twoStand(seed: number): Promise<{ readonly isSplit: boolean; readonly ms: number }> {
  const { cluster, within } = await licensed([1, 2], false, seed)
  const before = cluster.leader!
  const others = cluster.members.filter((member) => member !== before)
  before.restartMs = Number.POSITIVE_INFINITY
  before.crash({ machine: false })
  for (const { replica } of others) {
    replica!.forgetLeader()
    replica!.campaign()
  }
  let isSplit = false
  const ms = await within(10_000, () => {
    isSplit ||= others.every(({ replica }) => replica!.leadership.role === 'candidate')
    return cluster.leader !== undefined
  })
  return { isSplit, ms: ms ?? Number.POSITIVE_INFINITY }
}

await t.test('two stand in the same moment: nobody waits for an election time-out', async (t) => {
  let splits = 0
  // One of them may be so much faster that it gets the other vote.
  for (let seed = 1; seed <= 10; seed++) {
    const { isSplit, ms } = await twoStand(seed)
    if (isSplit) splits++
    t.ok(ms < 200, `seed ${seed}: led after ${ms} ms`)
  }
  t.ok(splits > 0, `${splits} times, each voted for itself`)
})

await t.test('a leader hangs: a witness does not wait for it longer than others', async (t) => {
  // The witness is the first whose election time-out passes.
  const { cluster, within } = await licensed([2, 3])
  const before = cluster.leader!
  before.host.freeze(20_000)
  const ms = await within(10_000, () => cluster.leader !== undefined && cluster.leader !== before)
  t.ok(ms !== undefined && ms < 900, `led after ${ms} ms`)
})

for (const reason of ['has no dongle', 'is drained']) {
  for (const fault of ['is killed', 'loses power', 'hangs', 'is killed, and the third member returns late']) {
    await t.test(`a member that ${reason} has the longest log, and the leader ${fault}`, async (t) => {
      const { world, cluster, dongles, within, dongleOf } = await licensed([1, 2, 3])
      const leader = cluster.leader!
      const [behind, ahead] = cluster.present.filter((member) => member !== leader) as [Member, Member]
      if (reason === 'has no dongle') dongles.change(dongleOf(ahead.id), { at: undefined })
      else {
        const admin = openAdmin(cluster.clientAddresses, clientOptions(world, world.addHost('admin')))
        await finish(world, 'drain', admin.request({ op: 'member.drain', id: ahead.id }))
      }
      await within(3_000, () => false)
      world.network.shut(leader.host, behind.host)
      leader.replica!.proposeTime()
      await within(20, () => false)
      t.ok(ahead.replica!.raft.lastIndex > behind.replica!.raft.lastIndex)
      leader.restartMs = Number.POSITIVE_INFINITY
      if (fault === 'hangs') leader.host.freeze(20_000)
      else leader.crash({ machine: fault === 'loses power' })
      if (fault.endsWith('late')) {
        behind.restartMs = Number.POSITIVE_INFINITY
        behind.crash({ machine: false })
        await within(5_000, () => false)
        behind.restartMs = 0
      }
      const elected = () => [behind, ahead].find(({ replica }) => replica?.leadership.role === 'leader')
      await within(10_000, () => elected() !== undefined)
      t.equal(elected()?.id, behind.id, 'the third member is elected first')
      await within(1_000, () => behind.isServing)
      t.equal(behind.replica!.ledger.hardlocks.isMissing, false)
      t.equal(world.violation, undefined)
    })
  }
}

await t.test('a witness looks after the cluster, gives no license, and hands over', async (t) => {
  const { cluster, dongles, within, isMissing } = await licensed([1])
  const keyed = cluster.leader!
  t.equal(keyed.id, 1)
  keyed.restartMs = Number.POSITIVE_INFINITY
  keyed.crash({ machine: true })
  const ms = await within(10_000, () => cluster.leader !== undefined && isMissing() === true)
  t.ok(ms !== undefined && ms < 5_000, `a witness after ${ms} ms`)
  cluster.leader!.replica!.proposeDuty({ op: 'hardlock.led', isMissing: false, graceMs: 0 })
  await within(1_000, () => false)
  t.equal(isMissing(), true, 'an altered one may say that it has a hardlock, and no member believes it')
  keyed.restartMs = 0
  const backMs = await within(20_000, () => cluster.leader?.id === 1 && isMissing() === false)
  t.ok(backMs !== undefined, `the member with the dongle leads ${backMs} ms after its start`)
  t.ok(dongles.serves(1))
})

await t.test('all dongles gone: no new licenses, until one is there', async (t) => {
  const { cluster, dongles, within, isMissing } = await licensed([1, 2, 3])
  for (const dongle of dongles.all) dongles.change(dongle, { at: undefined })
  const ms = await within(25_000, () => isMissing() === true)
  t.ok(ms !== undefined && ms > 9_000, `after ${ms} ms`)
  dongles.heal()
  t.ok((await within(10_000, () => isMissing() === false)) !== undefined)
  t.ok(cluster.leader)
})

await t.test('all members start anew at a time: no operator is needed', async (t) => {
  const { cluster, dongles, within, isMissing } = await licensed([1, 2])
  const members = cluster.present
  for (const member of members) member.crash({ machine: true })
  // Somebody has carried the dongles around meanwhile.
  const [one, two] = dongles.all as [Dongle, Dongle]
  dongles.change(one, { at: 2 })
  dongles.change(two, { at: 1 })
  const ms = await within(10_000, () => cluster.leader !== undefined && isMissing() === false)
  t.ok(ms !== undefined && ms < 5_000, `led after ${ms} ms`)
  t.ok(dongles.serves(cluster.leader!.id))
})

await t.test('all members start anew: nobody waits for an election time-out', async (t) => {
  for (const [keyed, answerMs, expectedMs] of [
    [[2], 20, 300],
    [[1, 2, 3], 20, 300],
    // Two answers, the first ones, come too late for the first turn.
    [[1, 2], 300, 900],
  ] as const) {
    const { cluster, dongles, within } = await licensed(keyed)
    for (const dongle of dongles.all) dongles.change(dongle, { answerMs })
    for (const member of cluster.present) member.crash({ machine: true })
    const ms = await within(10_000, () => cluster.leader !== undefined)
    const text = `hardlocks at ${keyed} that answer in ${answerMs} ms: led after ${ms} ms`
    t.ok(ms !== undefined && ms < expectedMs, text)
  }
})

await t.test('a machine with another address keeps its place, and its dongle counts', async (t) => {
  const { cluster, within } = await licensed([1, 2])
  const moved = cluster.leader!
  moved.crash({ machine: true })
  moved.moveTo(`10.0.0.${moved.id}:5600`)
  moved.founders = cluster.addresses
  await within(10_000, () => cluster.leader !== undefined && cluster.leader !== moved)
  await within(10_000, () => cluster.isWhole)
  const other = cluster.leader!
  other.restartMs = Number.POSITIVE_INFINITY
  other.crash({ machine: true })
  const ms = await within(10_000, () => cluster.leader === moved)
  t.ok(ms !== undefined && ms < 5_000, `leads after ${ms} ms`)
})

await t.test('valid clones on both sides of a partition: the majority decides', async (t) => {
  const { world, cluster, dongles, within } = await licensed([1, 2, 3])
  const alone = cluster.leader!
  const others = cluster.present.filter((member) => member !== alone)
  for (const { host } of others) {
    world.network.shut(alone.host, host)
    world.network.shut(host, alone.host)
  }
  const ms = await within(5_000, () => others.some(({ isServing }) => isServing))
  t.ok(ms !== undefined, `two members with clones lead after ${ms} ms`)
  await within(5_000, () => false)
  const { term } = others.find(({ isServing }) => isServing)!.replica!.leadership
  t.ok(dongles.serves(alone.id), 'the one that is alone has a clone that works')
  t.notOk(alone.isServing)
  t.ok(alone.replica!.leadership.term < term, 'and it does not lead')
  t.equal(world.violation, undefined)
})
