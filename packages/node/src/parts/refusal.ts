import type { Result } from '@tranca/ledger'

export type Refusal = Extract<Result, { ok: false }>

/** Causes beyond the ledger's own are the node's; the wire knows both. */
export function refuse(cause: string, detail: object = {}): Refusal {
  return { ok: false, cause: cause as Refusal['cause'], detail: { ...detail } }
}
