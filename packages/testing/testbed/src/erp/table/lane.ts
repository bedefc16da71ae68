import { setTimeout as delay } from 'node:timers/promises'
import type { Program } from '../drivers/driver.ts'
import { limits } from './limits.ts'
import type { Site } from './site.ts'
import { type Point, points, type Release } from './trap.ts'
import type { Worker } from './worker.ts'

/** `delay`: the worker is killed, and its last message arrives much later. */
export interface Fault {
  readonly action: 'kill' | 'freeze' | 'delay'
  readonly point: Point
}

export const kills: readonly Fault[] = points.map((point) => ({ action: 'kill', point }))
/** These last `holdMs`. The lane goes on meanwhile, with another worker. */
export const slowFaults: readonly Fault[] = [
  ...points.map((point): Fault => ({ action: 'freeze', point })),
  { action: 'delay', point: 'during COMMIT' },
]

/** One client of the drill: a worker at a time, and a new one when that has ended or is caught. */
export class Lane {
  readonly client: string
  kills = 0
  freezes = 0
  readonly #site: Site
  readonly #program: Program
  readonly #held: Promise<void>[] = []
  #current: Promise<Worker>
  #isStopping = false

  constructor(site: Site, client: string, program: Program) {
    this.client = client
    this.#site = site
    this.#program = program
    this.#current = this.#start()
  }

  get worker(): Promise<Worker> {
    return this.#current
  }

  /** Lets `skips` transactions pass, and catches the next one. Resolves when the worker is dead or frozen. */
  async inflict({ action, point }: Fault, skips: number): Promise<void> {
    const missing = `no transaction of ${this.client} reached the point "${point}"`
    const [worker, release] = await this.#site.inTime(this.#catch(point, skips), missing)
    if (action === 'freeze') {
      worker.freeze()
      this.freezes += 1
      this.#current = this.#start()
    } else {
      await worker.kill()
      this.kills += 1
    }
    if (action === 'kill') release()
    else this.#held.push(this.#releaseLater(worker, release))
  }

  /** Resolves when all frozen workers have gone on and ended, and all late messages have arrived. */
  async whenReleased(): Promise<void> {
    await this.#site.inTime(Promise.all(this.#held), `a frozen worker of ${this.client} did not end`)
  }

  /** The worker completes its transaction, and no other follows. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await this.#site.inTime((await this.#current).stop(), `the last worker of ${this.client} did not end`)
  }

  /** A worker may lose its session before it reaches the point. Then its successor is caught. */
  async #catch(point: Point, skips: number): Promise<[Worker, Release]> {
    for (;;) {
      const worker = await this.#current
      const release = await Promise.race([worker.trap.arm(point, skips), worker.ended])
      if (typeof release === 'function') return [worker, release]
    }
  }

  async #releaseLater(worker: Worker, release: Release): Promise<void> {
    await delay(limits.holdMs, undefined, { signal: this.#site.signal }).catch(() => undefined)
    release()
    await worker.stop()
  }

  #start(pauseMs = 0): Promise<Worker> {
    const starting = delay(pauseMs).then(() => this.#site.start(this.client, this.#program))
    const follow = async (worker: Worker): Promise<void> => {
      const code = await worker.ended
      // A worker that ends by itself may do so again at once.
      if (this.#current === starting && !this.#isStopping)
        this.#current = this.#start(code === null ? 0 : limits.pollMs)
    }
    // Whoever waits for the worker gets the error.
    starting.then(follow, () => undefined)
    return starting
  }
}
