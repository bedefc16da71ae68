// The rule by which feature level 7 divides the members' memory among namespaces. Log entries of that level are still
// replayed, so this behavior must never change.
import type { Kind, Namespace, Totals } from '../capacity/namespace.ts'

/**
 * A namespace with one kind of data may use at most this factor times the memory that is still free. So the first
 * namespace that grows without limit is stopped at about 80% of the memory budget.
 */
const FREE_MEMORY_FACTOR = 4
/**
 * The share of the memory budget that is kept for existing namespaces when many small namespaces fill the rest. New
 * namespaces are then refused.
 */
const RESERVE_SHARE = 0.05
/**
 * The kinds of data that are normally freed when their session ends. They get extra memory when the budget is nearly
 * full, because existing counters and administrative commands need them.
 */
const workKinds: ReadonlySet<Kind> = new Set([
  'sessions',
  'requests',
  'licenses',
  'locks',
  'codes',
  'numbers',
])
/**
 * For data that is freed with its session (`workKinds`), at least this share of the memory budget counts as free, until
 * the ledger's size reaches `WORK_BUDGET` times the budget.
 */
const WORK_FREE_SHARE = 0.01
/**
 * The extra memory for data that is freed with its session (`workKinds`) ends when the ledger's size reaches this
 * factor times its budget.
 */
const WORK_BUDGET = 1.25

/**
 * Returns true if the namespace `name` may use `moreBytes` more memory for one kind of data. The larger the namespace
 * is, and the more data of this kind it has, the more memory it must leave free.
 *
 * @param bytes the memory budget of the whole ledger
 */
export function isWithinShare(
  totals: Totals,
  bytes: number,
  name: string,
  kind: Kind,
  moreBytes: number,
): boolean {
  const usedBytes = totals.usedBytes + moreBytes
  if (usedBytes <= FREE_MEMORY_FACTOR * (bytes - usedBytes)) return true
  const leastFree = workKinds.has(kind) && usedBytes < WORK_BUDGET * bytes ? WORK_FREE_SHARE * bytes : 0
  const mostBytes = FREE_MEMORY_FACTOR * Math.max(bytes - usedBytes, leastFree)
  const namespace = totals.byName.get(name)
  const ofKind = (namespace?.bytes[kind] ?? 0) + moreBytes
  const ofAll = (namespace?.totalBytes ?? 0) + moreBytes
  return (
    ofKind * ofAll < mostBytes * mostBytes &&
    (workKinds.has(kind) || !isNewNamespaceRefused(totals, namespace, bytes))
  )
}

/**
 * Returns true if a new namespace must be refused because many small namespaces have nearly filled the memory budget.
 * That happens, for example, when a program creates one namespace for each order.
 */
function isNewNamespaceRefused(totals: Totals, namespace: Namespace | undefined, bytes: number): boolean {
  const isNew = namespace === undefined || namespace.totalBytes === namespace.bytes.sessions
  if (!isNew || totals.usedBytes < (1 - RESERVE_SHARE) * bytes) return false
  for (const { totalBytes } of totals.byName.values()) if (2 * totalBytes > bytes) return false
  return true
}
