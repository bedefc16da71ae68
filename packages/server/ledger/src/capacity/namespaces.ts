import type { RequestOf } from '@tranca/protocol'
import { type Refusal, refuse } from '../result.ts'
import { budgetBytesOf } from './budget.ts'
import { type Growth, Namespace, type Totals } from './namespace.ts'

/**
 * The size of the smallest heap among the members, and the bytes of ledger data that fit into it. This budget limits
 * only the copying of counters and the records of license usage. It is stored in row `x`.
 */
export type Budget = { readonly heapBytes: number; readonly bytes: number }

/**
 * The leader's decision that a namespace may add no more data of one kind, to protect the members' memory. A limit that
 * names no namespace applies to all. It is stored in row `x`.
 */
export type MemoryLimit = RequestOf<'memory.limited'>['limits'][number]

/** All namespaces with their memory estimates, and the memory limits that stop them from growing. */
export class Namespaces implements Totals {
  readonly byName = new Map<string, Namespace>()
  usedBytes = 0
  reportedBytes = 0
  /** The memory budget for the ledger's data. Undefined until a leader has measured the members' heaps. */
  budget: Budget | undefined
  #tables = 0
  #isAdmitted = false
  limits: readonly MemoryLimit[] = []

  /** The estimated bytes of all namespaces, for the leader's memory limits and for reports to administrators. */
  get dataBytes(): number {
    return this.usedBytes + this.reportedBytes
  }

  /**
   * Returns a namespace, and adds it if it is new. The caller must then charge a row to it, because a namespace is
   * deleted only when its last row is removed.
   */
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
    this.budget = { heapBytes, bytes: budgetBytesOf(heapBytes, this.usedBytes) }
  }

  /**
   * Returns a `memoryExceeded` refusal if the namespace may add no more data of this kind, else undefined.
   *
   * @param moreBytes the size of the counters that a command is about to copy. The leader cannot stop the command
   *   halfway, so the whole copy must fit.
   */
  check(name: string, growth: Growth, moreBytes = 0): Refusal | undefined {
    if (this.#isAdmitted) return undefined
    const kind = growth === 'periods' ? 'counters' : growth
    const bytes = this.budget?.bytes ?? Number.POSITIVE_INFINITY
    const isAllowed =
      !this.isLimited(name, growth) && (moreBytes === 0 || this.usedBytes + moreBytes <= bytes)
    return isAllowed ? undefined : refuse('memoryExceeded', { namespace: name, kind })
  }

  isLimited(name: string, growth: Growth): boolean {
    for (const { namespace = name, kind } of this.limits) {
      if (namespace !== name) continue
      if (kind === growth || (kind === 'namespaces' && this.#isFirstName(name, growth))) return true
    }
    return false
  }

  /**
   * Runs `step` with the memory checks turned off. Use it for work whose parts were all checked before, and that must
   * not fail halfway.
   */
  admitted<T>(step: () => T): T {
    this.#isAdmitted = true
    try {
      return step()
    } finally {
      this.#isAdmitted = false
    }
  }

  /**
   * Returns true if the request would create the namespace's first sequence or semaphore. These rows keep a namespace
   * in memory after its sessions have ended.
   */
  #isFirstName(name: string, growth: Growth): boolean {
    const { sequences = 0, semaphores = 0 } = this.byName.get(name)?.bytes ?? {}
    return (growth === 'sequences' || growth === 'semaphores') && sequences + semaphores === 0
  }
}
