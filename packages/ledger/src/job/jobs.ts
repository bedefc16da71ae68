import type { Row, RowKey, Rows } from '../rows.ts'

/** What is left of a piece of work that is too long for one entry. `after` is the key of the last counter that is done. */
export type Work =
  | {
      readonly kind: 'endSession'
      readonly session: number
      readonly delayMs: number
      readonly reason: string
    }
  /** A set-back has ended the sessions with ids up to `upTo`. */
  | { readonly kind: 'endSessions'; readonly upTo: number }
  /** The owner's numbers go back, if their order is at most `upTo`. */
  | {
      readonly kind: 'releaseNumbers'
      readonly session: number
      readonly owner: string
      readonly upTo: number
    }
  | { readonly kind: 'upgrade'; readonly after: string }
  /** The namespaces before `namespace` are done. */
  | {
      readonly kind: 'hold'
      readonly namespace: string
      readonly after: string
      /** The doubts of the next counter are done up to this value. */
      readonly marked: string
      readonly index: number
      readonly by: string
    }
  | { readonly kind: 'accept'; readonly prefix: string; readonly after: string; readonly index: number }
  /** `after` is a key of `namespace` while its own counters are reset, and then one of `from`. */
  | {
      readonly kind: 'copy'
      readonly namespace: string
      readonly after: string
      readonly from: string
      readonly database: number
    }
  | ({ readonly kind: 'expire' } & DatabaseWork)
  | ({ readonly kind: 'recount' } & DatabaseWork)

/** It visits what one database has confirmed. */
export interface DatabaseWork {
  readonly namespace: string
  readonly after: string
  readonly database: number
}

export type WorkOf<K extends Work['kind']> = Extract<Work, { readonly kind: K }>

export type JobRow = Work & { readonly dueMs: number }

/** Row `Y/<id>`. */
export class Job implements Row {
  readonly id: number
  work: Work
  /** Cluster time of its next step. */
  dueMs: number
  dirtyAt = -1
  stored = false
  gone = false

  constructor(id: number, { dueMs, ...work }: JobRow) {
    this.id = id
    this.work = work
    this.dueMs = dueMs
  }

  rowKey(): RowKey<'Y'> {
    return `Y/${this.id}`
  }

  rowValue(): JobRow {
    return { ...this.work, dueMs: this.dueMs }
  }
}

/** The work that goes on in later entries. Only the first job makes steps, so jobs take effect in the order of their entries. */
export class Jobs {
  readonly queue: Job[] = []
  readonly #rows: Rows

  constructor(rows: Rows) {
    this.#rows = rows
  }

  add(work: Work): void {
    const job = new Job((this.queue.at(-1)?.id ?? 0) + 1, { ...work, dueMs: 0 })
    this.queue.push(job)
    this.#rows.mark(job)
  }

  /** @param rest undefined: the first job is done */
  noteStep(rest: Work | undefined, dueMs: number): void {
    if (rest === undefined) this.#rows.remove(this.queue.shift()!)
    const [first] = this.queue
    if (first === undefined) return
    first.work = rest ?? first.work
    first.dueMs = dueMs
    this.#rows.mark(first)
  }

  /** Whether the counters of a namespace are half held or half copied. Nobody may use or read them then. */
  isBusy(namespace: string): boolean {
    return this.queue.some(
      ({ work }) =>
        (work.kind === 'hold' && namespace >= work.namespace) ||
        (work.kind === 'copy' && namespace === work.namespace),
    )
  }
}
