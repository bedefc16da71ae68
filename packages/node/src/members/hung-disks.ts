import type { Sentence } from '@tranca/tool/sentences'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { say } from '../texts/reports.ts'

/** A member whose disk hangs says so once in so many heartbeats. */
const TELL_TICKS = 10
/** The others believe it for so many heartbeats. */
const BELIEVE_TICKS = 3 * TELL_TICKS

/**
 * Finds the members whose disk finishes no write. Such a member answers and seems well, but it confirms no entry and no
 * vote. Each member watches its own log, and tells the others only while that hangs: a member of an older version never does.
 */
export class HungDisks implements Part {
  readonly messages = new Map([
    [FrameKind.diskHangs, (from: number, bytes: Buffer) => this.#hear(from, bytes)],
  ])
  readonly #context: NodeContext
  readonly #tell: (member: number, words: Uint8Array) => void
  readonly #heard = new Map<number, { readonly hungMs: number; readonly tick: number }>()
  #ticks = 0
  /** How many writes were finished at the last heartbeat, and the heartbeat at which the last one was. */
  #finished = { count: 0, tick: 0 }
  /** Heartbeats in which writes waited and none was finished. Time in which the process stood still is not the disk's fault. */
  #waitedTicks = 0

  constructor(context: NodeContext, tell: (member: number, words: Uint8Array) => void) {
    this.#context = context
    this.#tell = tell
  }

  /** How long the oldest unfinished write of a member has waited; undefined: its disk is not known to hang. */
  hungMs(id: number): number | undefined {
    const { config } = this.#context
    if (id === config.id) {
      const waitedMs = this.#waitedTicks * config.timing.heartbeatMs
      return waitedMs >= limits.diskHangsMs ? waitedMs : undefined
    }
    const heard = this.#heard.get(id)
    return heard !== undefined && this.#ticks - heard.tick <= BELIEVE_TICKS ? heard.hungMs : undefined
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
    else if (this.#ticks % TELL_TICKS !== 0) return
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

  /** An idle cluster writes nothing, and no disk could be seen to hang. So an examination makes all write an empty entry. */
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

  /** @throws RangeError on what is no duration */
  #hear(from: number, bytes: Buffer): void {
    const hungMs = bytes.length === 8 ? bytes.readDoubleBE(0) : Number.NaN
    if (!Number.isSafeInteger(hungMs) || hungMs < 0)
      throw new RangeError(`a disk that hangs for ${hungMs} ms`)
    this.#heard.set(from, { hungMs, tick: this.#ticks })
  }
}
