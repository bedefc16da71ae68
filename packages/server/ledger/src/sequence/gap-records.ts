import { codedGapReason } from '@tranca/protocol/internal'
import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import type { Core } from '../core.ts'
import { GAP_RULES_LEVEL } from '../levels.ts'
import { namespaceOf } from '../names.ts'
import type { Counter, Gap } from './sequence.ts'

/**
 * Adds and removes the gap records of counters. All additions and removals must use this class, so that the rows are
 * stored and their memory is counted.
 */
export class GapRecords {
  readonly #core: Core
  readonly #irregular: Set<Counter>

  /** @param irregular the set to which each counter is added when it gets a gap record */
  constructor(core: Core, irregular: Set<Counter>) {
    this.#core = core
    this.#irregular = irregular
  }

  add(counter: Counter, gap: Gap): void {
    if (!gap.stored && this.#core.level >= GAP_RULES_LEVEL)
      gap.record = { ...gap.record, reason: codedGapReason(gap.record) }
    counter.gaps.push(gap)
    this.#irregular.add(counter)
    this.#charge(gap, 1)
    if (!gap.stored) this.#core.rows.mark(gap)
  }

  remove({ gaps }: Counter, gap: Gap): void {
    gaps.splice(gaps.indexOf(gap), 1)
    this.#forget(gap)
  }

  removeLast({ gaps }: Counter, count: number): void {
    for (const gap of gaps.splice(Math.max(0, gaps.length - count))) this.#forget(gap)
  }

  setReason(gap: Gap, reason: string): void {
    this.#charge(gap, -1)
    gap.record = { ...gap.record, reason }
    this.#charge(gap, 1)
    this.#core.rows.mark(gap)
  }

  #forget(gap: Gap): void {
    this.#charge(gap, -1)
    this.#core.rows.remove(gap)
  }

  #charge({ counterKey: key, record: { reason, owner } }: Gap, sign: 1 | -1): void {
    const bytes = rowBytes.gap + CHARACTER_BYTES * (key.length + reason.length + owner.length)
    this.#core.namespaces.open(namespaceOf(key)).charge('gaps', sign * bytes)
  }
}
