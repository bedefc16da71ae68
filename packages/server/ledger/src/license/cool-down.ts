import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { Pool } from './pool.ts'
import type { CoolDownRow } from './row-shapes.ts'

/**
 * A temporary block on a consumer whose license unit an administrator has taken away. The consumer gets no unit of the
 * pool until the deadline. Stored as row `o/<pool>\0<key>`.
 */
export class CoolDown implements Row {
  readonly pool: Pool
  readonly key: string
  readonly order: number
  readonly deadlineMs: number
  deadline: Deadline | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(pool: Pool, key: string, order: number, deadlineMs: number) {
    this.pool = pool
    this.key = key
    this.order = order
    this.deadlineMs = deadlineMs
  }

  rowKey(): RowKey<'o'> {
    return `o/${this.pool.id}\0${this.key}`
  }

  rowValue(): CoolDownRow {
    return { order: this.order, deadlineMs: this.deadlineMs }
  }
}

/**
 * Returns the key of a cool-down (a temporary block on a consumer) that applies in one namespace only. The result has
 * more NUL-separated parts than any consumer's key, so the two never collide.
 */
export function keyInNamespace(key: string, namespace: string): string {
  return key + '\0'.repeat(16) + namespace
}
