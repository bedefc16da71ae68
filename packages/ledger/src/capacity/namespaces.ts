import type { RequestOf } from '@tranca/protocol'
import { budgetBytesOf, isWithinShare } from '../frozen/memory-rule.ts'
import { HEAP_LEVEL } from '../levels.ts'
import { type Refusal, refuse } from '../result.ts'
import { type Growth, Namespace, type Totals } from './namespace.ts'

/** What the smallest heap can hold. From feature level 8, it bounds only a copy and the license usage. Row `x` stores it. */
export type Budget = { readonly heapBytes: number; readonly bytes: number }

/** A leader's decision that a namespace gets no more of a kind. Row `x` stores it. */
export type MemoryLimit = RequestOf<'memory.limited'>['limits'][number]

/** All namespaces, and what they get no more of. */
export class Namespaces implements Totals {
  readonly byName = new Map<string, Namespace>()
  usedBytes = 0
  reportedBytes = 0
  /** Undefined until a leader has measured the heaps, which it does from feature level 7. */
  budget: Budget | undefined
  #tables = 0
  #isAdmitted = false
  limits: readonly MemoryLimit[] = []
  readonly #core: { readonly level: number }

  constructor(core: { readonly level: number }) {
    this.#core = core
  }

  get isJudgedByLeader(): boolean {
    return this.#core.level >= HEAP_LEVEL
  }

  /** The estimate for the leader and for people. */
  get dataBytes(): number {
    return this.usedBytes + (this.isJudgedByLeader ? this.reportedBytes : 0)
  }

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
    this.budget = { heapBytes, bytes: budgetBytesOf(heapBytes, this.usedBytes) }
  }

  /**
   * Refuses more of one kind in a namespace.
   *
   * @param moreBytes of a copy. No leader can stop it halfway, so it must fit as a whole.
   */
  check(name: string, growth: Growth, moreBytes = 0): Refusal | undefined {
    if (this.#isAdmitted) return undefined
    const kind = growth === 'periods' ? 'counters' : growth
    const bytes = this.budget?.bytes ?? Number.POSITIVE_INFINITY
    const isAllowed = this.isJudgedByLeader
      ? !this.isLimited(name, growth) && (moreBytes === 0 || this.usedBytes + moreBytes <= bytes)
      : isWithinShare(this, bytes, name, kind, moreBytes)
    return isAllowed ? undefined : refuse('memoryExceeded', { namespace: name, kind })
  }

  isLimited(name: string, growth: Growth): boolean {
    for (const { namespace = name, kind } of this.limits) {
      if (namespace !== name) continue
      if (kind === growth || (kind === 'namespaces' && this.#isFirstName(name, growth))) return true
    }
    return false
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

  /** Sequences and semaphores keep a namespace after its sessions have ended. */
  #isFirstName(name: string, growth: Growth): boolean {
    const { sequences = 0, semaphores = 0 } = this.byName.get(name)?.bytes ?? {}
    return (growth === 'sequences' || growth === 'semaphores') && sequences + semaphores === 0
  }
}
