import type { Cancel } from '../environment/clock.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership } from '../replica/replica.ts'
import type { Security } from '../security/security.ts'
import { type Lines, sendLines, type Target } from './send-lines.ts'

const LINES_MAX = 250
/**
 * The number of audit trail lines that are sent to the log server in one attempt after a failure. With a small batch, a
 * slow server still makes progress, and a server that hangs receives only a few lines twice.
 */
const LINES_MIN = 20
const FIRST_PAUSE_MS = 500
const PAUSE_MAX_MS = 10_000

/**
 * On the leader, sends the history (audit trail) to the configured log server, and records the progress in the Raft
 * log. No other work waits for the delivery.
 */
export class HistorySender implements Part {
  readonly #context: NodeContext
  readonly #security: Pick<Security, 'ownKeys'>
  /**
   * The log server to which this leader sends the audit trail. The field `sent` (the id of the last delivered line) may
   * be ahead of the value in the ledger.
   */
  #target: Target | undefined
  #cancel: Cancel | undefined
  #cancelPreviousTarget: Cancel | undefined
  #failures = 0
  #nextMs = 0

  constructor(context: NodeContext, security: Pick<Security, 'ownKeys'>) {
    this.#context = context
    this.#security = security
  }

  tick(): void {
    const { environment, ledger, replica } = this.#context
    if (replica()?.isServing !== true) return
    const { history } = ledger()
    if (history.target?.setting !== this.#target?.setting) return this.#changeTarget(history.target)
    const target = this.#target
    if (target === undefined || this.#cancel !== undefined || environment.clock.nowMs() < this.#nextMs) return
    const lines = history.after(target.sent, this.#failures === 0 ? LINES_MAX : LINES_MIN)
    if (lines.length > 0)
      this.#cancel = sendLines(this.#context, this.#security, target, lines, (failure) =>
        this.#deliveryEnded(target, lines, failure),
      )
  }

  leadershipChanged({ role }: Leadership): void {
    if (role !== 'leader') this.stop()
  }

  stop(): void {
    this.#cancelPreviousTarget?.()
    this.#cancel?.()
    this.#cancel = undefined
    this.#target = undefined
  }

  examine(): object {
    const { ledger, replica } = this.#context
    const historyDelivery = replica()?.isServing ? ledger().history.delivery() : undefined
    return historyDelivery === undefined ? {} : { historyDelivery }
  }

  /**
   * Switches to another log server for the audit trail. The previous server gets one last delivery attempt, so that it
   * receives the line that says who redirected the audit trail.
   */
  #changeTarget(next: Target | undefined): void {
    const before = this.#target
    this.#cancel?.()
    this.#cancel = undefined
    this.#target = next
    this.#failures = 0
    this.#nextMs = 0
    if (before === undefined || before.url === next?.url) return
    const lines = this.#context.ledger().history.after(before.sent, LINES_MAX)
    const last = lines.findLastIndex(({ kind }) => kind === 'history.target')
    this.#cancelPreviousTarget?.()
    this.#cancelPreviousTarget = sendLines(
      this.#context,
      this.#security,
      before,
      last < 0 ? lines : lines.slice(0, last + 1),
      () => {},
    )
  }

  #deliveryEnded(target: Target, lines: Lines, failure: string): void {
    const { environment, ledger, replica } = this.#context
    this.#cancel = undefined
    const [first, last] = [lines[0]!.id, lines.at(-1)!.id]
    if (failure === '' || failure !== ledger().history.target?.failure?.reason) {
      replica()!.proposeDuty({ op: 'history.sent', setting: target.setting, first, last, failure })
    }
    if (failure === '') {
      this.#target = { ...target, sent: last }
      this.#failures = 0
      return
    }
    this.#nextMs = environment.clock.nowMs() + Math.min(FIRST_PAUSE_MS * 2 ** this.#failures, PAUSE_MAX_MS)
    this.#failures += 1
  }
}
