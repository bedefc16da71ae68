import type { Result } from '@tranca/ledger'

export type Refusal = Extract<Result, { ok: false }>

/**
 * Returns the result for a refused request. `cause` may be one of the ledger's causes or one that only the member
 * produces; the client protocol defines both kinds.
 */
export function refuse(cause: string, detail: object = {}): Refusal {
  return { ok: false, cause: cause as Refusal['cause'], detail: { ...detail } }
}
