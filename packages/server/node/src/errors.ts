import { type Sentence, SentenceError } from '@tranca/tool/sentences'

/** The stable codes of the errors that a cluster member throws. Expected refusals of requests have separate codes. */
export type NodeErrorCode =
  | 'CONFIG_INVALID'
  | 'INSECURE_LISTENER'
  | 'LISTEN_FAILED'
  | 'ENTRY_UNREADABLE'
  | 'STORAGE_FAILED'
  | 'LEDGERS_DIFFER'
  | 'WRONG_CLUSTER'
  | 'PEER_UNPROVED'
  | 'ANOTHER_RUN'
  | 'SUPERSEDED'
  | 'NO_SOURCE'
  | 'NOTHING_APPLIED'
  | 'SOURCES_DIFFER'
  | 'MEMBER_ALIVE'
  | 'DISPLACED'
  | 'TERM_IMPOSSIBLE'
  | 'OUTDATED'

/**
 * An error with an external cause, such as a bad configuration or a failed disk. The message names the object, its
 * value and what was expected.
 */
export class NodeError extends SentenceError {
  readonly code: NodeErrorCode

  constructor(code: NodeErrorCode, message: Sentence | string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = 'NodeError'
    this.code = code
  }
}
