import type { Sentence } from '@tranca/tool/sentences'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { say } from '../texts/reports.ts'

/** The number of heartbeats between two reports that a member with a hanging disk sends to the other members. */
const REPORT_TICKS = 10
/** The number of heartbeats for which another member's report of a hanging disk stays valid. */
const REPORT_VALID_TICKS = 3 * REPORT_TICKS

/**
 * Detects members whose disk completes no writes. Such a member answers messages and seems healthy, but it acknowledges
 * no entry and gives no vote. Each member monitors the writes of its own log, and notifies the others only while they
 * hang.
 */
export class HungDisks implements Part {
  readonly messages = new Map([
    [FrameKind.diskHangs, (from: number, bytes: Buffer) => this.#hear(from, bytes)],
  ])
  readonly #context: NodeContext
  readonly #tell: (member: number, words: Uint8Array) => void
  readonly #heard = new Map<number, { readonly hungMs: number; readonly tick: number }>()
  #ticks = 0
  /**
   * The number of log writes that had finished at the last heartbeat, and the heartbeat at which that number last grew.
   */
  #finished = { count: 0, tick: 0 }
  /**
   * The number of consecutive heartbeats in which log writes were pending and none finished. Counting heartbeats
   * instead of time means that a pause of the process is not blamed on the disk.
   */
  #waitedTicks = 0

  constructor(context: NodeContext, tell: (member: number, words: Uint8Array) => void) {
    this.#context = context
    this.#tell = tell
  }

  /**
   * Returns for how long a member's disk has completed none of its pending writes, or undefined if the disk is not
   * known to hang.
   */
  hungMs(id: number): number | undefined {
    const { config } = this.#context
    if (id === config.id) {
      const waitedMs = this.#waitedTicks * config.timing.heartbeatMs
      return waitedMs >= limits.diskHangsMs ? waitedMs : undefined
    }
    const heard = this.#heard.get(id)
    return heard !== undefined && this.#ticks - heard.tick <= REPORT_VALID_TICKS ? heard.hungMs : undefined
  }

  tick(): void {
    const { config, logger, members, replica } = this.#context
    const { begun, finished } = replica()!.writes
    const wasHung = this.#isHung
    this.#ticks++
    const isWaiting = begun > finished && finished === this.#finished.count
    this.#waitedTicks = isWaiting ? this.#waitedTicks + 1 : 0
    if (finished > this.#finished.count) this.#finished = { count: finished, tick: this.#ticks }
    const hungMs = this.hungMs(config.id)
    if (hungMs === undefined) {
      if (wasHung) logger.info({ data: config.data }, 'the disk writes again')
      return
    }
    if (!wasHung) logger.error({ data: config.data, hungMs }, 'the disk hangs')
    else if (this.#ticks % REPORT_TICKS !== 0) return
    const words = Buffer.alloc(8)
    words.writeDoubleBE(hungMs)
    for (const { id } of members.all()) if (id !== config.id) this.#tell(id, words)
  }

  memberRemoved(id: number): void {
    this.#heard.delete(id)
  }

  complaints(): Sentence[] {
    const values = { directory: this.#context.config.data, seconds: limits.diskHangsMs / 1_000 }
    return this.#isHung ? [say('diskHangs', values)] : []
  }

  /**
   * Returns how long this node's log writes have been waiting, for a diagnostic check. An idle leader also proposes an
   * empty entry, so that all members write something; without writes, a hanging disk cannot be detected.
   */
  examine(): object {
    const { config, replica } = this.#context
    const running = replica()
    const idleMs = (this.#ticks - this.#finished.tick) * config.timing.heartbeatMs
    if (running?.isServing && running.writes.begun === this.#finished.count && idleMs >= limits.diskIdleMs) {
      running.proposeTime()
    }
    return this.#waitedTicks === 0 ? {} : { writeWaitMs: this.#waitedTicks * config.timing.heartbeatMs }
  }

  get #isHung(): boolean {
    return this.hungMs(this.#context.config.id) !== undefined
  }

  /**
   * Stores another member's report of how long its disk has been hanging.
   *
   * @throws RangeError if the bytes are not a valid duration
   */
  #hear(from: number, bytes: Buffer): void {
    const hungMs = bytes.length === 8 ? bytes.readDoubleBE(0) : Number.NaN
    if (!Number.isSafeInteger(hungMs) || hungMs < 0)
      throw new RangeError(`a disk that hangs for ${hungMs} ms`)
    this.#heard.set(from, { hungMs, tick: this.#ticks })
  }
}
