import type { Sentence } from '@tranca/tool/sentences'
import type { NodeContext } from '../parts/context.ts'
import { say } from '../texts/reports.ts'

/**
 * The minimum interval at which this node records that a member from before a restore is still serving. Such a member
 * repeats its handshake again and again.
 */
const NOTE_MS = 10_000
/**
 * The time after which the command that suspends the sequences (`sequences.held`) is proposed again, if it has not been
 * applied.
 */
const RETRY_MS = 1_000

/**
 * Suspends the sequences of a restored cluster if members from before the restore have served clients again, because
 * both sides may have issued the same numbers. An old member stops as soon as it meets the restored cluster, so one
 * handshake may be the only evidence. The member that receives the evidence stores it on disk, and repeats it in its
 * own handshakes until a leader has committed the suspension.
 */
export class SequenceHold {
  readonly #context: NodeContext
  readonly #greetAgain: () => void
  #proposeMs = Number.NEGATIVE_INFINITY

  constructor(context: NodeContext, greetAgain: () => void) {
    this.#context = context
    this.#greetAgain = greetAgain
  }

  /**
   * The time at which members from before a restore last served, if the ledger has not suspended its sequences since
   * then. Otherwise undefined.
   */
  get pendingMs(): number | undefined {
    const { oldServedMs } = this.#context.storage.superblock
    return oldServedMs !== undefined && this.#isAfterHold(oldServedMs) ? oldServedMs : undefined
  }

  /**
   * Records that members from before a restore served at `servedMs`, and starts the suspension of the sequences. The
   * evidence comes from this node or from another member.
   */
  served(servedMs: number): void {
    const { fail, logger, storage } = this.#context
    const { oldServedMs = Number.NEGATIVE_INFINITY } = storage.superblock
    if (!this.#isAfterHold(servedMs) || servedMs < oldServedMs + NOTE_MS) return
    logger.error(
      { servedAt: new Date(servedMs).toISOString() },
      'members from before the restore have served again: stop the ERP and correct the numbers',
    )
    storage.rememberIncarnations({ oldServedMs: servedMs }).catch((error: unknown) => fail(error as Error))
    this.#greetAgain()
    this.propose()
  }

  /** Proposes the suspension of the sequences, if this node is the leader and a suspension is pending. */
  propose(): void {
    const { environment, replica } = this.#context
    const [running, servedMs, nowMs] = [replica(), this.pendingMs, environment.clock.nowMs()]
    if (servedMs === undefined || !running?.isServing || nowMs < this.#proposeMs) return
    running.proposeDuty({ op: 'sequences.held', servedMs })
    this.#proposeMs = nowMs + RETRY_MS
  }

  warnings(): Sentence[] {
    const { held } = this.#context.ledger().counts()
    return held === 0 ? [] : [say('countersHeld', { held })]
  }

  #isAfterHold(servedMs: number): boolean {
    const { loss } = this.#context.ledger().recovery
    return loss !== undefined && servedMs > loss.wallMs
  }
}
