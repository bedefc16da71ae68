import { Random } from '@tranca/tool'
import type { Host } from '../../src/world/host.ts'
import { finish, reach } from '../../src/world/reach.ts'
import { World } from '../../src/world/world.ts'
import { fairWeather } from './weather.ts'

const weather = fairWeather([1, 20])

/** Members that need few events for an hour of virtual time. */
export const slowSettings = {
  timing: { heartbeatMs: 2_000, electionMs: 10_000 },
  checkpoint: { entries: 200, size: 1 << 20, keepSize: 30_000 },
  segmentSize: 128 * 1024,
}

/** A small scene in virtual time, with faults that its seed decides. */
export class Play {
  readonly world: World
  readonly random: Random

  constructor(seed: number) {
    this.random = new Random(seed)
    this.world = new World(this.random.fork(), weather, process.env.TRANCA_LOG ? console.log : undefined)
  }

  /** Lets time pass until it is so. False: it was not so in this time, or a rule was broken. */
  reach(ms: number, isDone: () => boolean = () => false): Promise<boolean> {
    return reach(this.world, isDone, ms)
  }

  /** @throws if the work fails, or is not done in this time */
  awaits<T>(what: string, work: Promise<T>, ms = 120_000): Promise<T> {
    return finish(this.world, what, work, ms)
  }

  /** In time of this machine; never, if its process ends before. */
  pause(host: Host, ms: number): Promise<void> {
    return new Promise((resolve) => host.after(ms, resolve))
  }

  /** In both directions, for some time. */
  cut(ones: readonly Host[], others: readonly Host[], ms: number): void {
    const { network, schedule, trace } = this.world
    const pairs = ones.flatMap((one) =>
      others.flatMap((other) => [[one, other] as const, [other, one] as const]),
    )
    trace.say('--', `${ones.map(({ name }) => name)} and ${others.map(({ name }) => name)} are cut`)
    for (const [from, to] of pairs) network.shut(from, to)
    schedule.at(schedule.nowMs + ms, () => {
      for (const [from, to] of pairs) network.open(from, to)
    })
  }
}
