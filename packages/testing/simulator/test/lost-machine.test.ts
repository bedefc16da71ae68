// Needs: time
/** A leader whose machine is gone is replaced early, and no other leader is. */

import t from 'tap'
import type { Member } from '../src/cluster/member.ts'
import { pass, reach } from '../src/world/reach.ts'
import { calmCluster } from './scene/calm-cluster.ts'

async function led(seed: number, size: number, latencyMs: readonly [number, number] = [0.05, 0.3]) {
  const { world, cluster } = await calmCluster(seed, { size })
  Object.assign(world.network.weather, { latencyMs, spikeChance: 0 })
  await pass(world, 1_500)
  const leader = cluster.leader!
  const followers = cluster.members.filter((member) => member !== leader)
  const shut = (from: readonly Member[], to: readonly Member[]): void => {
    for (const one of from) for (const other of to) world.network.shut(one.host, other.host)
  }
  return { world, cluster, leader, followers, shut, term: leader.replica!.raft.term }
}

type Stage = Awaited<ReturnType<typeof led>>

const losses: Readonly<Record<string, (stage: Stage) => void>> = {
  'loses its power': ({ leader }) => leader.crash({ machine: true }),
  'loses its cable': ({ leader, followers, shut }) => {
    shut([leader], followers)
    shut(followers, [leader])
  },
  'is heard by nobody': ({ leader, followers, shut }) => shut([leader], followers),
}

for (const [name, strike] of Object.entries(losses)) {
  await t.test(`the leader ${name}: another one serves within 200 ms`, async (t) => {
    for (const size of [3, 5]) {
      const stage = await led(size, size)
      stage.leader.restartMs = Number.POSITIVE_INFINITY
      strike(stage)
      t.ok(
        await reach(stage.world, () => stage.followers.some(({ isServing }) => isServing), 200),
        `${size} members`,
      )
      t.equal(stage.world.violation, undefined)
    }
  })
}

const scares: Readonly<Record<string, (stage: Stage) => void>> = {
  'the leader pauses': ({ leader }) => leader.host.freeze(400),
  'the leader pauses while 5 % get lost': ({ leader, world }) => {
    world.network.weather.frames.lose = 0.05
    leader.host.freeze(200)
  },
  'all followers pause': ({ followers }) => {
    for (const { host } of followers) host.freeze(400)
  },
  'the followers pause while they probe a leader that pauses': ({ leader, followers, world }) => {
    leader.host.freeze(400)
    world.schedule.at(world.schedule.nowMs + 70, () => {
      for (const { host } of followers) host.freeze(250)
    })
  },
  'a follower is cut off': ({ leader, followers: [cutOff], shut, world }) => {
    shut([leader], [cutOff!])
    world.schedule.at(world.schedule.nowMs + 400, () => world.network.open(leader.host, cutOff!.host))
  },
}

for (const [name, strike] of Object.entries(scares)) {
  await t.test(`${name}: no election`, async (t) => {
    for (const latencyMs of [
      [0.05, 0.3],
      [35, 40],
    ] as const) {
      const stage = await led(1, 3, latencyMs)
      for (let round = 0; round < 3; round++) {
        strike(stage)
        await pass(stage.world, 1_013)
      }
      const terms = stage.cluster.members.map(({ replica }) => replica!.raft.term)
      t.strictSame(terms, [stage.term, stage.term, stage.term], `${latencyMs[1]} ms each way`)
    }
  })
}

/** Its leader has just answered again after a pause of 300 ms. */
async function slowlyLed() {
  const stage = await led(1, 3)
  stage.leader.host.freeze(300)
  await pass(stage.world, 1_013)
  return stage
}

const isReplacedWithin = ({ world, followers }: Stage, ms: number) =>
  reach(world, () => followers.some(({ isServing }) => isServing), ms)

await t.test('a leader that was slow may pause for longer than the time-out', async (t) => {
  const stage = await slowlyLed()
  for (let round = 0; round < 3; round++) {
    stage.leader.host.freeze(800)
    await pass(stage.world, 2_013)
  }
  const terms = stage.cluster.members.map(({ replica }) => replica!.raft.term)
  t.strictSame(terms, [stage.term, stage.term, stage.term])
})

await t.test('a leader that was slow is still replaced', async (t) => {
  const hanging = await slowlyLed()
  hanging.leader.host.freeze(5_000)
  t.ok(await isReplacedWithin(hanging, 1_000), 'if it hangs: within two time-outs')
  for (const [name, strike] of Object.entries(losses)) {
    const stage = await slowlyLed()
    stage.leader.restartMs = Number.POSITIVE_INFINITY
    strike(stage)
    t.ok(await isReplacedWithin(stage, 200), `if it ${name}: as early as any other`)
  }
})

await t.test('a leader that hangs gets no extra time in a calm cluster', async (t) => {
  const stage = await slowlyLed()
  await pass(stage.world, 30_000)
  stage.leader.host.freeze(2_000)
  t.ok(await isReplacedWithin(stage, 600), 'half a minute after it was slow')
  await pass(stage.world, 4_000)
  const leader = stage.cluster.leader!
  const followers = stage.cluster.members.filter((member) => member !== leader)
  leader.host.freeze(2_000)
  t.ok(await isReplacedWithin({ ...stage, followers }, 600), 'after the leader before it has hung')
})
