import type { TlsFiles } from '@tranca/testbed/tls'

/** The objects with which a cluster is filled, to measure their cost while nobody uses them. */
export const stockKinds = ['locks-held', 'sessions-idle', 'sequences-kept'] as const
export type StockKind = (typeof stockKinds)[number]

/**
 * Makes the objects from number `from` up to, but not including, `to` of one kind, and keeps them. `log-bytes` makes no
 * objects; it only makes the log longer.
 */
export interface FillCommand {
  readonly stock: StockKind | 'log-bytes'
  readonly addresses: readonly string[]
  readonly tls: TlsFiles | undefined
  readonly namespace: string
  readonly from: number
  readonly to: number
  /** The TTL of the new sessions; default: the default of applications. */
  readonly ttlMs?: number
}

export type FillAnswer = { readonly ok: true } | { readonly ok: false; readonly reason: string }
