import { rowBytes } from '../capacity/namespace.ts'
import { FEW_LOCKS_MAX } from '../limits.ts'
import type { Result } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import { withWords } from '../stored-result.ts'

/** The object itself, and its places in the tables of its session. */
const ANSWER_BYTES = 200

/** The stored answer of a request that the client has not acknowledged. Row `a/<session>/<id>`. */
export class Answer implements Row {
  readonly session: number
  readonly id: number
  /** The request's hash, see `ClientCommand.body`. */
  readonly body: number
  /** As the row has it. */
  readonly storedResult: Result
  /** The caller's key of the request, and when it was answered: cluster time. */
  readonly request: string
  readonly atMs: number
  /** The memory of the numbers or locks that it lists, beyond that of an ordinary answer. */
  readonly extraBytes: number
  /**
   * All the memory that it takes after a restart, when it shares no text with other rows. It is 0 for a success on a connection:
   * the next request acknowledges that, and the frozen estimate covers a client that does not.
   */
  readonly bytes: number
  /** In the list of the session's kept answers. */
  nextKept: Answer | undefined = undefined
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

  /** As the client gets it. */
  get result(): Result {
    return withWords(this.storedResult)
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
  // Of the parts of a bundle, only locks can be long.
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
