import type { Observed } from '@tranca/ledger/internal'
import type { DutyRequest } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { Growth } from './growth.ts'
import { type Room, roomOf } from './heap.ts'
import type { HeapReports } from './heap-reports.ts'
import { canLiftLimit, newLimits, subjectOf } from './judge.ts'

const CHECK_INTERVAL_MS = 1_000
/**
 * The limit on the expired responses that one `answers.expire` command deletes. The ledger stores responses so that a
 * retried request is not executed twice.
 */
const EXPIRED_MAX = 10_000

/**
 * Tracks the growth of the ledger's data on every member. On the leader, it also proposes memory limits for data that
 * grows too much, and lifts them again.
 */
export class MemoryGuard implements Part {
  readonly #context: NodeContext
  readonly #heaps: HeapReports
  #growth: Growth | undefined
  #checkedMs = Number.NEGATIVE_INFINITY
  /**
   * The data size at which memory growth is checked at once, so that a burst does not wait for the next periodic check.
   */
  #checkAtBytes = Number.POSITIVE_INFINITY
  #isProposed = false

  constructor(context: NodeContext, heaps: HeapReports) {
    this.#context = context
    this.#heaps = heaps
  }

  serving(): void {
    this.#isProposed = false
    this.#checkGrowth()
  }

  tick(): void {
    const { environment, ledger, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    if (nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return
    this.#checkedMs = nowMs
    this.#checkGrowth()
    // The ledger stores responses for retried requests. If these responses have hit a memory limit, make the ledger
    // delete the expired ones. An idle session would otherwise keep its responses, and the limit would never be lifted.
    if (replica()?.isServing && ledger().memoryLimits.some(({ kind }) => kind === 'requests'))
      replica()?.proposeDuty({ op: 'answers.expire', max: EXPIRED_MAX })
  }

  turnEnded(): void {
    if (this.#context.ledger().dataBytes >= this.#checkAtBytes) this.#checkGrowth()
  }

  /**
   * Resets the record of memory growth after a snapshot has replaced the ledger. The data from a snapshot must not
   * count as recent growth.
   */
  installed(): void {
    this.#growth = undefined
  }

  applied({ op }: DutyRequest): void {
    if (op === 'memory.limited') this.#isProposed = false
  }

  /**
   * Returns the memory budget that follows from the members' measured heaps, and the kinds of data that are growing,
   * for the report of memory use. Returns undefined if no heap size is known.
   */
  observed(): (Observed & { readonly member: string | undefined }) | undefined {
    const fullest = this.#heaps.fullest()
    if (fullest === undefined) return undefined
    const { budgetBytes, stepBytes } = roomOf(fullest.heap)
    const limited = this.#context
      .ledger()
      .memoryLimits.map(subjectOf)
      .flatMap(({ namespace, kind }) => (namespace === undefined ? [] : [{ namespace, kind }]))
    return {
      budget: { heapBytes: fullest.heap.heapBytes, bytes: budgetBytes },
      growing: [...limited, ...(this.#growth?.growing(stepBytes) ?? [])],
      member: fullest.name,
    }
  }

  #checkGrowth(): void {
    const fullest = this.#heaps.fullest()
    if (fullest === undefined) return
    const room = roomOf(fullest.heap)
    // Get the memory use of the ledger, listing only the namespaces that take at least about 0.2% of the memory budget.
    // That leaves at most a few hundred namespaces to track.
    const sizes = this.#context.ledger().sizes(room.stepBytes / 10)
    this.#growth ??= new Growth(sizes)
    this.#growth.note(sizes, room.stepBytes)
    this.#checkAtBytes = sizes.dataBytes + room.stepBytes / 4
    this.#judge(this.#growth, room)
  }

  #judge(growth: Growth, room: Room): void {
    const { ledger, logger, replica } = this.#context
    const running = replica()
    if (this.#isProposed || !running?.isServing) return
    const before = ledger().memoryLimits
    const ended = this.#heaps.isComplete ? before.filter((limit) => canLiftLimit(limit, growth, room)) : []
    const kept = before.filter((limit) => !ended.includes(limit))
    const added = newLimits(growth, room, kept)
    if (added.length + ended.length === 0) return
    this.#isProposed = running.proposeFirst({ op: 'memory.limited', limits: [...added, ...kept] })
    if (this.#isProposed)
      logger.info(
        { added, ended, usedBytes: growth.now.dataBytes, budgetBytes: room.budgetBytes },
        'the limits of growth change',
      )
  }
}
