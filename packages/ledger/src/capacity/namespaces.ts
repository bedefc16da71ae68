import { type Refusal, refuse } from '../result.ts'
import { type Kind, Namespace, type Totals } from './namespace.ts'

/** What the members can hold. Row `x` stores it. */
export type Budget = { readonly heapBytes: number; readonly bytes: number }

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

/** All namespaces, and the rule by which they share the members' memory. */
export class Namespaces implements Totals {
  readonly byName = new Map<string, Namespace>()
  usedBytes = 0
  /** Undefined until a leader has measured the heaps, which it does from feature level 7. */
  budget: Budget | undefined
  #tables = 0
  #isAdmitted = false

  /** Finds or adds a namespace. The caller must then charge a row to it, because only its last row removes it. */
  open(name: string): Namespace {
    let namespace = this.byName.get(name)
    if (namespace === undefined) {
      namespace = new Namespace(name, this)
      this.byName.set(name, namespace)
    }
    return namespace
  }

  nextTable(): number {
    this.#tables += 1
    return this.#tables - 1
  }

  measure(heapBytes: number): void {
    if (heapBytes === this.budget?.heapBytes) return
    const bytes = Math.max(
      Math.max(heapBytes - BASE_BYTES, heapBytes / 4) * HEAP_SHARE,
      this.usedBytes * HEADROOM,
    )
    this.budget = { heapBytes, bytes: Math.floor(bytes) }
  }

  /**
   * Refuses more of one kind in a namespace. The larger the namespace is, and the more it has of that kind, the more memory it
   * must leave free. So the large are refused before the small, and a kind that runs away before the other kinds of its namespace.
   */
  check(name: string, kind: Kind, moreBytes = 0): Refusal | undefined {
    if (this.budget === undefined || this.#isAdmitted) return undefined
    const { bytes } = this.budget
    const usedBytes = this.usedBytes + moreBytes
    if (usedBytes <= FREE_TIMES * (bytes - usedBytes)) return undefined
    const leastFree = workKinds.has(kind) && usedBytes < WORK_BUDGET * bytes ? WORK_FREE_SHARE * bytes : 0
    const mostBytes = FREE_TIMES * Math.max(bytes - usedBytes, leastFree)
    const namespace = this.byName.get(name)
    const ofKind = (namespace?.bytes[kind] ?? 0) + moreBytes
    const ofAll = (namespace?.totalBytes ?? 0) + moreBytes
    const isAllowed =
      ofKind * ofAll < mostBytes * mostBytes && (workKinds.has(kind) || !this.#isOneTooMany(namespace, bytes))
    return isAllowed ? undefined : refuse('memoryExceeded', { namespace: name, kind })
  }

  /** Runs a step whose parts were all checked before, and which must not end halfway. */
  admitted<T>(step: () => T): T {
    this.#isAdmitted = true
    try {
      return step()
    } finally {
      this.#isAdmitted = false
    }
  }

  /** Refuses a new namespace when many small ones have nearly filled the budget, as with one for each order. */
  #isOneTooMany(namespace: Namespace | undefined, bytes: number): boolean {
    const isNew = namespace === undefined || namespace.totalBytes === namespace.bytes.sessions
    if (!isNew || this.usedBytes < (1 - RESERVE_SHARE) * bytes) return false
    for (const { totalBytes } of this.byName.values()) if (2 * totalBytes > bytes) return false
    return true
  }
}
