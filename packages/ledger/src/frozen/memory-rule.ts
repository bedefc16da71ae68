// How feature level 7 shares the members' memory. Its entries are still replayed, so this file never changes.
import type { Kind, Namespace, Totals } from '../capacity/namespace.ts'

/** What a member needs without any rows: its code, buffers and caches. */
const BASE_BYTES = 32 * 2 ** 20
/** A member that gets a snapshot holds its old ledger, the rows and the new ledger at once. */
const HEAP_SHARE = 0.4
/** A budget begins at least this far above what the ledger holds already, so that small namespaces go on. */
const HEADROOM = 1.1
/** A namespace may hold this many times what is still free. So the first one that runs away stops at 80 % of the budget. */
const FREE_TIMES = 4
/** New namespaces leave this share to those that exist. */
const RESERVE_SHARE = 0.05
/** These end with their sessions. Existing counters and administration need them. */
const workKinds: ReadonlySet<Kind> = new Set([
  'sessions',
  'requests',
  'licenses',
  'locks',
  'codes',
  'numbers',
])
/** For those kinds, at least this share of the budget counts as free. */
const WORK_FREE_SHARE = 0.01
/** That exception ends when the ledger holds this many times its budget. */
const WORK_BUDGET = 1.25

export function budgetBytesOf(heapBytes: number, usedBytes: number): number {
  return Math.floor(
    Math.max(Math.max(heapBytes - BASE_BYTES, heapBytes / 4) * HEAP_SHARE, usedBytes * HEADROOM),
  )
}

/**
 * The larger the namespace is, and the more it has of a kind, the more memory it must leave free.
 *
 * @param bytes the budget
 */
export function isWithinShare(
  totals: Totals,
  bytes: number,
  name: string,
  kind: Kind,
  moreBytes: number,
): boolean {
  const usedBytes = totals.usedBytes + moreBytes
  if (usedBytes <= FREE_TIMES * (bytes - usedBytes)) return true
  const leastFree = workKinds.has(kind) && usedBytes < WORK_BUDGET * bytes ? WORK_FREE_SHARE * bytes : 0
  const mostBytes = FREE_TIMES * Math.max(bytes - usedBytes, leastFree)
  const namespace = totals.byName.get(name)
  const ofKind = (namespace?.bytes[kind] ?? 0) + moreBytes
  const ofAll = (namespace?.totalBytes ?? 0) + moreBytes
  return (
    ofKind * ofAll < mostBytes * mostBytes && (workKinds.has(kind) || !isOneTooMany(totals, namespace, bytes))
  )
}

/** Refuses a new namespace when many small ones have nearly filled the budget, as with one for each order. */
function isOneTooMany(totals: Totals, namespace: Namespace | undefined, bytes: number): boolean {
  const isNew = namespace === undefined || namespace.totalBytes === namespace.bytes.sessions
  if (!isNew || totals.usedBytes < (1 - RESERVE_SHARE) * bytes) return false
  for (const { totalBytes } of totals.byName.values()) if (2 * totalBytes > bytes) return false
  return true
}
