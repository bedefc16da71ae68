import { type DutyRequest, decodeOperation, type RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { dutyBytes } from '../replica/duty-bytes.ts'
import type { Leadership } from '../replica/replica.ts'

type Line = RequestOf<'history.written'>

/**
 * The time, in election timeouts, for which the successor keeps the audit trail line about a transfer of leadership. If
 * the successor wins an election later, that win is not the result of the transfer.
 */
const VALID_ELECTIONS = 4

/**
 * Passes the audit trail line about a transfer of leadership from the old leader to its successor. The successor writes
 * the line in the first Raft entry of its term, so a failed transfer leaves no line.
 */
export class HandOverLines implements Part {
  readonly messages = new Map([[FrameKind.handOver, (_: number, bytes: Buffer) => this.#receiveLine(bytes)]])
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'send'>
  #offered: { readonly line: Line; readonly untilMs: number } | undefined

  constructor(context: NodeContext, peers: Pick<PeerHub, 'send'>) {
    this.#context = context
    this.#peers = peers
  }

  offer(to: number, line: DutyRequest): void {
    this.#peers.send(to, FrameKind.handOver, [[dutyBytes(line)]])
  }

  leadershipChanged({ leader, role }: Leadership): void {
    if (leader !== 0 && role !== 'leader') this.#offered = undefined
  }

  firstDuties(): readonly DutyRequest[] {
    const offered = this.#offered
    this.#offered = undefined
    return offered && this.#context.environment.clock.nowMs() < offered.untilMs ? [offered.line] : []
  }

  /**
   * Stores the audit trail line that the leader has sent before it transfers leadership to this member.
   *
   * @throws if the bytes are not a line about a transfer of leadership
   */
  #receiveLine(bytes: Buffer): void {
    const { operation: line } = decodeOperation(bytes)
    if (line.op !== 'history.written' || line.kind !== 'leader.handedOver')
      throw new RangeError(`${line.op} in place of the line of a hand-over`)
    const { config, environment } = this.#context
    this.#offered = { line, untilMs: environment.clock.nowMs() + VALID_ELECTIONS * config.timing.electionMs }
  }
}
