import type { Operation } from '../operation.ts'

/** The result of reading a text that should be a history. */
export type Parsed =
  | { readonly ok: true; readonly operations: readonly Operation[] }
  /** The first line that does not fit, counted from 1, and what should have stood there. */
  | { readonly ok: false; readonly line: number; readonly expected: string }
