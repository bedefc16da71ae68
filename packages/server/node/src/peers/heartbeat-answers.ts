import type { Message, NodeId } from '@tranca/raft-ts'
import type { Config } from '../config/schema.ts'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'

/**
 * Lets an idle follower respond to only every second heartbeat, because a leader needs just one response per election
 * timeout. A response that confirms a read is never skipped, and neither is the first response after any other message.
 */
export class HeartbeatAnswers {
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #isSending: (to: NodeId) => boolean
  /** The time after a heartbeat response during which another identical response may be skipped. */
  readonly #freshMs: number
  #last: { readonly term: number; readonly atMs: number } | undefined

  /** @param isSending returns true if a packet is about to be sent to the given member anyway */
  constructor(
    { heartbeatMs, electionMs }: Pick<Config['timing'], 'heartbeatMs' | 'electionMs'>,
    clock: Pick<Clock, 'nowMs'>,
    isSending: (to: NodeId) => boolean,
  ) {
    this.#clock = clock
    this.#isSending = isSending
    this.#freshMs = electionMs >= limits.sparseAnswersHeartbeatsMin * heartbeatMs ? 1.5 * heartbeatMs : 0
  }

  /**
   * Returns true if `messages` is just one heartbeat response that need not be sent. Call this for every batch of
   * outgoing Raft messages, where a batch has the messages of one event loop turn to one member.
   */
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
