import { RefusedError } from '@tranca/client'
import type { Classify } from '@tranca/observe'

/** How errors of the client library are written into a history. */
export const classify: Classify = (error) =>
  error instanceof RefusedError
    ? { status: 'refused', cause: error.code, detail: error.detail }
    : { status: 'unknown', reason: error instanceof Error ? error.message : String(error) }
