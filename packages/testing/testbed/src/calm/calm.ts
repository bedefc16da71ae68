import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Random } from '@tranca/tool'
import { end } from '../address/drops.ts'
import { buildRelease, releases } from '../earlier-build.ts'
import { limits } from '../limits.ts'
import { defineDrill } from '../runner.ts'
import { type Price, Side } from './side.ts'

const BETWEEN_MS = [500, 1_500] as const
const LEADER_SHARE = 0.6
const REPORT_MS = 60_000
/** It keeps one core busy, and ends with the drill, however that ends. */
const BUSY = 'while kill -0 $PPID; do :; done'

export const calm = defineDrill({
  name: 'calm',
  summary: 'false alarms and silences on a busy machine',
  about: `Runs this build and the release ${releases.last} side by side, each with three members and a virtual address, on a
    busy machine and a network that loses packets. About once a second, a member of each pauses: mostly the leader, and
    half of the time with its helper. Nothing fails, so each election and each drop of the address is a false alarm.`,
  needs: ['network'],
  releases: [releases.last],
  isSeeded: true,
  options: {
    minutes: { about: 'how long', range: [1, limits.minutesMax], default: 10 },
    load: { about: 'processes that only use the processor', range: [0, 200], default: 20 },
    pause: { about: 'length of a pause in milliseconds', range: [1, 10_000], default: 200 },
    loss: { about: 'percent of the packets that get lost', range: [0, 50], default: 5 },
  },
  async run({ minutes, load, pause: pauseMs, loss }, context) {
    const { directory, seed, signal, say, defer } = context
    const names = ['this', releases.last]
    const checkouts = [undefined, await buildRelease(releases.last)]
    const sides = names.map(() => new Side(context))
    for (const [at, side] of sides.entries())
      await side.open({ directory: join(directory, names[at]!), suffix: `-${at}`, checkout: checkouts[at] })
    say(`  ${minutes} min at load ${load}, pauses of ${pauseMs} ms, ${loss} % loss`)
    await Promise.all(sides.map((side) => side.begin(loss)))
    // Each in a session of its own, or the scheduler would give all of them the share of one.
    const busy = Array.from({ length: load }, () =>
      spawn('sh', ['-c', BUSY], { stdio: 'ignore', detached: true }),
    )
    defer(() => Promise.all(busy.map(end)))
    const random = new Random(seed)
    const startMs = performance.now()
    let pauses = 0
    for (let minute = 1; ; minute++) {
      for (; performance.now() < startMs + minute * REPORT_MS; pauses++)
        await pause(sides, random, pauseMs, signal)
      const prices = await Promise.all(sides.map((side) => side.price()))
      say(`  after ${minute} min, ${pauses} pauses`)
      for (const [at, price] of prices.entries()) say(`    ${names[at]!.padEnd(9)} ${textOf(price)}`)
      if (minute < minutes) continue
      const [now, before] = [prices[0]!, prices[1]!]
      const isSlower = now.silentMs > before.silentMs
      const isWorse = now.elections > before.elections || now.addressDrops > before.addressDrops
      return [
        { promise: 'no more elections or drops than the release', violations: isWorse ? [textOf(now)] : [] },
        { promise: 'no longer silence than the release', violations: isSlower ? [textOf(now)] : [] },
        { promise: 'never two owners', violations: now.twoOwnersMs > 0 ? [textOf(now)] : [] },
      ]
    }
  },
})

/** The same member of each side, at the same moment. */
async function pause(sides: readonly Side[], random: Random, ms: number, signal: AbortSignal): Promise<void> {
  const afterLeader = random.chance(LEADER_SHARE) ? 0 : random.integer(1, 2)
  const withHelper = random.chance(0.5)
  const pids = (await Promise.all(sides.map((side) => side.processesOf(afterLeader, withHelper)))).flat()
  try {
    for (const pid of pids) process.kill(pid, 'SIGSTOP')
    await delay(ms, undefined, { signal })
  } finally {
    for (const pid of pids) process.kill(pid, 'SIGCONT')
  }
  await delay(random.integer(...BETWEEN_MS), undefined, { signal })
}

function textOf({ elections, addressDrops, twoOwnersMs, silentMs, leaderlessMs }: Price): string {
  const owners = twoOwnersMs > 0 ? `; TWO OWNERS for ${Math.round(twoOwnersMs)} ms` : ''
  return `elections ${elections}, drops ${addressDrops}, silence ${Math.round(silentMs)} ms (${Math.round(leaderlessMs)} without a leader)${owners}`
}
