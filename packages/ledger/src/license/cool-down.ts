import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { Pool } from './pool.ts'
import type { CoolDownRow } from './row-shapes.ts'

/** A consumer that was put out and may not come back yet. Row `o/<pool>\0<key>`. */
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

/** The key of a cool-down that holds in one namespace only. It has more parts than any consumer's key. */
export function keyInNamespace(key: string, namespace: string): string {
  return key + '\0'.repeat(16) + namespace
}
