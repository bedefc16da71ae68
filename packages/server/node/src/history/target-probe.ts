import type { ResultOf } from '@tranca/protocol'
import type { Cancel } from '../environment/clock.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Security } from '../security/security.ts'
import { sendLines } from './send-lines.ts'

type Report = Pick<ResultOf<'node.examine'>['examination'], 'historyUnreachable'>

const INTERVAL_MS = 60_000
const AFTER_FAILURE_MS = 10_000

/**
 * On a member that is not the leader, periodically connects to the log server that receives the audit trail, and sends
 * nothing. This detects a connection problem before a failover makes this member the sender.
 */
export class TargetProbe implements Part {
  readonly #context: NodeContext
  readonly #security: Pick<Security, 'ownKeys'>
  #setting: number | undefined
  #nextMs = 0
  #cancel: Cancel | undefined
  #report: Report = {}

  constructor(context: NodeContext, security: Pick<Security, 'ownKeys'>) {
    this.#context = context
    this.#security = security
  }

  tick(): void {
    const { environment, ledger, replica } = this.#context
    const target = replica()?.isServing === false ? ledger().history.target : undefined
    if (target?.setting !== this.#setting) this.stop()
    this.#setting = target?.setting
    if (target === undefined || this.#cancel !== undefined || environment.clock.nowMs() < this.#nextMs) return
    this.#nextMs = environment.clock.nowMs() + INTERVAL_MS
    if (this.#isWitness()) {
      this.#report = {}
      return
    }
    this.#cancel = sendLines(this.#context, this.#security, target, [], (reason) => {
      this.#cancel = undefined
      this.#report = reason === '' ? {} : { historyUnreachable: { target: target.url, reason } }
      if (reason !== '') this.#nextMs = environment.clock.nowMs() + AFTER_FAILURE_MS
    })
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
    this.#nextMs = 0
    this.#report = {}
  }

  examine(): Report {
    return this.#report
  }

  /**
   * Returns true if this member is declared as a witness (a member that only completes the majority). A witness need
   * not reach the log server: it leads only for a moment, and is often outside the company's network.
   */
  #isWitness(): boolean {
    const { config, ledger } = this.#context
    return ledger()
      .members()
      .some(({ id, witness }) => id === config.id && witness === true)
  }
}
