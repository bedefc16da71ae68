import { totalUseOf } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

type Sample = NonNullable<ResultOf<'node.examine'>['examination']['load']>[number]

/** The member's running totals at one moment. A sample of the load is the difference between two such records. */
interface Totals {
  readonly nowMs: number
  /** The number of commands that this member has applied. */
  readonly applied: number
  /**
   * The number of commands that this member has answered as the leader. The field `delayMs` is the total time that it
   * took to answer them.
   */
  readonly answered: number
  readonly delayMs: number
}

const STEP_MS = 10_000
const KEPT_MS = 10 * 60_000

/**
 * Keeps the use of licenses, the rate of commands and their delay for the last ten minutes, so that the monitor's curves
 * are filled when a page opens. Followers take samples too, so the curves survive the loss of the leader.
 */
export class RecentLoad implements Part {
  readonly #context: NodeContext
  readonly #appliedCommands: () => number
  #samples: Sample[] = []
  #stepMs: number | undefined
  #before: Totals | undefined

  constructor(context: NodeContext, appliedCommands: () => number) {
    this.#context = context
    this.#appliedCommands = appliedCommands
  }

  tick(): void {
    const { environment, ledger, replica } = this.#context
    // Round the sample's time down to a multiple of `STEP_MS`, so that the monitor can merge several members' samples.
    const atMs = Math.floor(environment.clock.wallMs() / STEP_MS) * STEP_MS
    if (atMs === this.#stepMs) return
    this.#stepMs = atMs
    this.#samples = this.#samples.filter((one) => one.atMs < atMs && one.atMs > atMs - KEPT_MS)
    const before = this.#before
    const now = replica()!.leadership.leader === 0 ? undefined : this.#totals()
    this.#before = now
    if (before === undefined || now === undefined || now.nowMs === before.nowMs) return
    const listed = ledger().query({ op: 'license.list' })
    if (!listed.ok) return
    const answered = now.answered - before.answered
    this.#samples.push({
      atMs,
      ...totalUseOf(listed.value.products),
      commandsPerS: ((now.applied - before.applied) * 1_000) / (now.nowMs - before.nowMs),
      ...(answered > 0 && { delayMs: Math.max(0, now.delayMs - before.delayMs) / answered }),
    })
  }

  examine(): object {
    return { load: this.#samples }
  }

  #totals(): Totals {
    const { commands, totalMs } = this.#context.replica()!.stages
    return {
      nowMs: this.#context.environment.clock.nowMs(),
      applied: this.#appliedCommands(),
      answered: commands,
      // Add up the time that commands spent in each stage. `totalMs.log` (the write to the leader's disk) is left out,
      // because that write runs at the same time as the replication.
      delayMs: totalMs.queue + totalMs.replicate + totalMs.apply + totalMs.answer,
    }
  }
}
