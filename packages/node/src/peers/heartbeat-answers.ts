import type { Message, NodeId } from '@tranca/raft-ts'
import type { Config } from '../config/schema.ts'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * Lets an idle follower answer only every second heartbeat. A leader needs one answer in an election time-out. An answer
 * that confirms a read is never left out, and neither is the first one after any other message.
 */
export class HeartbeatAnswers {
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #isSending: (to: NodeId) => boolean
  /** An answer is needless for so long after the same one. */
  readonly #freshMs: number
  #last: { readonly term: number; readonly atMs: number } | undefined

  /** @param isSending a packet leaves for this member anyway */
  constructor(
    { heartbeatMs, electionMs }: Pick<Config['timing'], 'heartbeatMs' | 'electionMs'>,
    clock: Pick<Clock, 'nowMs'>,
    isSending: (to: NodeId) => boolean,
  ) {
    this.#clock = clock
    this.#isSending = isSending
    this.#freshMs = electionMs >= limits.sparseAnswersHeartbeatsMin * heartbeatMs ? 1.5 * heartbeatMs : 0
  }

  /** It must see all messages that Raft sends: those of one turn to one member at a time. */
  maySkip(messages: readonly Message[]): boolean {
    const [message] = messages
    const last = this.#last
    this.#last = undefined
    if (messages.length > 1 || message?.type !== 'heartbeatResponse' || message.context !== '') return false
    const atMs = this.#clock.nowMs()
    if (last?.term === message.term && atMs - last.atMs < this.#freshMs && !this.#isSending(message.to))
      return true
    this.#last = { term: message.term, atMs }
    return false
  }
}
