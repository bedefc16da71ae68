import type { DecodedRequest } from '@tranca/protocol'

/** A request as it arrived at a node. */
export interface Arrived {
  /** Place of the node, from 0. */
  readonly node: number
  /** Number of the connection, from 1, over all nodes. */
  readonly line: number
  readonly id: number
  readonly op: string
  readonly acks: readonly number[]
  readonly request: DecodedRequest
  readonly atMs: number
}

/** What becomes of a request. All absent: it is done and answered, as it should be. */
export interface Conduct {
  /** False: it is not done, as if it had never arrived. */
  readonly isDone?: boolean
  /** No answer leaves. */
  readonly isSilent?: boolean
  /** So many bytes of the answer leave, then the connection ends; beyond its size: all of them. */
  readonly cutAt?: number
  /** How often the answer is written. */
  readonly times?: number
  /** In place of an answer: nothing is done. */
  readonly refusal?: { readonly cause: string; readonly detail?: object }
  /** Something that a newer node might add stands before, in and behind the answer. */
  readonly isNewer?: boolean
  /** The answer leaves later. */
  readonly delayMs?: number
  /** Called when the request is done. The answer leaves when the result resolves. */
  readonly until?: () => Promise<void>
}
