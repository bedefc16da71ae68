import { expecting } from '@tranca/messages'
import type { LedgerCause } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'

/**
 * The result of a successful operation: a plain object of plain values. Its fields depend on the operation (see
 * `OperationResult`).
 */
export type Value = { readonly [field: string]: unknown }

/** The details of a refusal. Each cause of refusal has its own documented fields. */
export type Detail = { readonly [field: string]: unknown }

export type Refusal = { readonly ok: false; readonly cause: LedgerCause; readonly detail: Detail }
export type Result<V extends Value = Value> = { readonly ok: true; readonly value: V } | Refusal

export function refuse(cause: LedgerCause, detail: Detail = NOTHING): Refusal {
  return { ok: false, cause, detail }
}

/**
 * The result of a successful check (`look`) of a command. It is passed to the execution (`take`), and subtypes add the
 * data that the execution needs.
 */
export interface Found {
  readonly ok: true
}

/** The result of a successful check of a command that has no data to pass on to the execution. */
export const READY: Found = Object.freeze({ ok: true })

/**
 * Returns the refusal for a request with an invalid field value. The refusal names the field, its value, and what was
 * expected.
 */
export function invalid(field: string, value: unknown, expected: Sentence | string): Refusal {
  return { ok: false, cause: 'invalid', detail: { field, value, ...expecting(expected) } }
}

/** An empty object that many results share, so it must never be changed. */
const NOTHING = Object.freeze({})

/** The answer of a successful operation that returns no data. */
export const DONE = Object.freeze({ ok: true, value: NOTHING } as const)
