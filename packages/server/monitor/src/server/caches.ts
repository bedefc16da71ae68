import type { Caller, Rights } from '@tranca/gateway'
import { ROWS_MAX } from './named-reading.ts'

interface Cache {
  /** Returns how many rows the cache holds. */
  rows(): number
  changed(): void
}

/** The limits on the caches of all callers with limited rights together. */
const LIMITS = { cachesMax: 256, rowsMax: ROWS_MAX, idleMs: 120_000 }

/** One cache for all callers without limits, and one for each limited credential with its present rights. */
export class Caches<T extends Cache> {
  readonly shared: T
  readonly #create: (rights: Rights) => T
  readonly #limits: typeof LIMITS
  /** The caches of callers with limited rights, the least recently used first. */
  readonly #limited = new Map<string, { readonly cache: T; readonly timer: NodeJS.Timeout }>()

  constructor(create: (rights: Rights) => T, limits: Partial<typeof LIMITS> = {}) {
    this.shared = create({ isLimited: false })
    this.#create = create
    this.#limits = { ...LIMITS, ...limits }
  }

  async use<Result>(caller: Caller, work: (cache: T) => Promise<Result>): Promise<Result> {
    const rights = await caller.rights()
    if (!rights.isLimited) return work(this.shared)
    // Credentials with the same namespaces may still differ in the names that they may use.
    const key = JSON.stringify([await caller.principal(), rights])
    const cache = this.#limited.get(key)?.cache ?? this.#create(rights)
    this.#drop(key)
    this.#limited.set(key, { cache, timer: setTimeout(() => this.#drop(key), this.#limits.idleMs).unref() })
    try {
      return await work(cache)
    } finally {
      this.#evict()
    }
  }

  changed(): void {
    this.shared.changed()
    for (const { cache } of this.#limited.values()) cache.changed()
  }

  /**
   * Drops the least recently used caches that exceed the limits. The newest stays, because each of its lists is
   * limited.
   */
  #evict(): void {
    const { cachesMax, rowsMax } = this.#limits
    let rows = 0
    for (const [at, [key, { cache }]] of [...this.#limited].reverse().entries()) {
      const own = cache.rows()
      if (at > 0 && (at >= cachesMax || rows + own > rowsMax)) this.#drop(key)
      else rows += own
    }
  }

  #drop(key: string): void {
    clearTimeout(this.#limited.get(key)?.timer)
    this.#limited.delete(key)
  }
}
