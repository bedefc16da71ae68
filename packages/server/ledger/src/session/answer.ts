import { rowBytes } from '../capacity/namespace.ts'
import { FEW_LOCKS_MAX } from '../limits.ts'
import type { Result } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import { withExpectedText } from '../stored-result.ts'

/**
 * The estimated memory of one stored answer without its content: the object itself, and its entries in the maps of its
 * session.
 */
const ANSWER_BYTES = 200

/**
 * The request hash of the stored answers and waiting requests that the first release wrote, which stored no hashes.
 * Real hashes have 31 bits, so none equals it. With this value, any request with the same id counts as a retry.
 */
export const UNKNOWN_BODY = 2 ** 31

/**
 * The stored answer to a request, kept for retries until the client acknowledges it. In a session without a connection,
 * it expires instead. Its row is `a/<session>/<id>`.
 */
export class StoredAnswer implements Row {
  readonly session: number
  readonly id: number
  /**
   * The hash of the request, which distinguishes a retry from another request with the same id. See
   * `ClientCommand.body`.
   */
  readonly body: number
  /** The result in the form that the row stores. A refusal in this form may lack its English text. */
  readonly storedResult: Result
  /**
   * The idempotency key that the caller chose for the request, or '' if the session has a connection. `atMs` is the
   * cluster time of the answer.
   */
  readonly request: string
  readonly atMs: number
  /** The estimated memory that this answer takes beyond an ordinary one, because it lists many numbers or locks. */
  readonly extraBytes: number
  /**
   * The estimated total memory of this answer, assuming that it shares no strings with other rows, as after a restart.
   * It is 0 for a successful answer in a session with a connection, because the client's next request normally
   * acknowledges and deletes it. If the client does not, a separate fixed estimate per answer counts the memory.
   */
  readonly bytes: number
  /**
   * The next newer answer in the session's list of answers that are deleted by age, because no client acknowledges
   * them.
   */
  nextKept: StoredAnswer | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(session: number, id: number, { body, result, request = '', atMs = 0 }: AnswerFields) {
    this.session = session
    this.id = id
    this.body = body
    this.storedResult = result
    this.request = request
    this.atMs = atMs
    this.extraBytes = result.ok ? extraBytesOf(result.value) : 0
    this.bytes = result.ok && request === '' ? 0 : ANSWER_BYTES + sizeOf(request) + sizeOf(result)
  }

  /** The result in the form that the client gets, with the English text of a refusal. */
  get result(): Result {
    return withExpectedText(this.storedResult)
  }

  rowKey(): RowKey<'a'> {
    return `a/${this.session}/${this.id}`
  }

  rowValue(): AnswerFields {
    const { body, storedResult: result, request, atMs } = this
    return request === '' ? { body, result } : { body, result, request, atMs }
  }
}

function sizeOf(value: unknown): number {
  if (value === undefined) return 0
  if (typeof value === 'string') return 24 + value.length
  if (typeof value !== 'object' || value === null) return 8
  let bytes = 48
  if (ArrayBuffer.isView(value)) return bytes + value.byteLength
  if (Array.isArray(value)) for (const item of value) bytes += sizeOf(item ?? null)
  else for (const key in value) bytes += sizeOf((value as Record<string, unknown>)[key])
  return bytes
}

function extraBytesOf({ more, counts, results }: Readonly<Record<string, unknown>>): number {
  if (Array.isArray(more)) return more.length * rowBytes.answered
  if (Array.isArray(counts)) return counts.length > FEW_LOCKS_MAX ? counts.length * rowBytes.line : 0
  // For the answer of a bundle (several operations executed as one), count only the results of lock requests, because
  // no other part can have a long result.
  return Array.isArray(results)
    ? results.reduce((sum, part) => sum + extraBytesOf({ counts: part?.counts }), 0)
    : 0
}

export interface AnswerFields {
  readonly body: number
  readonly result: Result
  readonly request?: string | undefined
  readonly atMs?: number | undefined
}
