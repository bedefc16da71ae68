import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'

/**
 * The stored digest of an audit report, with which the report file can be verified later. The row key is `Q/<digest>`.
 */
export class Attested implements Row {
  readonly digest: string
  readonly order: number
  readonly name: string
  readonly by: string
  readonly wallMs: number
  /** The namespace in which the audit report was made. It is undefined in rows that earlier releases wrote. */
  readonly namespace: string | undefined
  /**
   * True if the digest is not that of an audit report, but of the file to which counters were exported before their
   * removal. An administrator has supplied that digest, because the ledger did not write the file itself.
   */
  readonly isRemoval: boolean
  dirtyAt = -1
  stored = false
  gone = false

  constructor(
    digest: string,
    { order, name, by, wallMs, namespace, isRemoval = false }: ReturnType<Attested['rowValue']>,
  ) {
    this.digest = digest
    this.order = order
    this.name = name
    this.by = by
    this.wallMs = wallMs
    this.namespace = namespace
    this.isRemoval = isRemoval
  }

  rowKey(): RowKey<'Q'> {
    return `Q/${this.digest}`
  }

  rowValue(): {
    readonly order: number
    readonly name: string
    readonly by: string
    readonly wallMs: number
    readonly namespace?: string
    readonly isRemoval?: boolean
  } {
    const { order, name, by, wallMs, namespace, isRemoval } = this
    return {
      order,
      name,
      by,
      wallMs,
      ...(namespace !== undefined && { namespace }),
      ...(isRemoval && { isRemoval }),
    }
  }
}

/**
 * How long the digest of an audit report is kept: 11 years. Tax authorities may ask for a report until ten years after
 * the end of its year.
 */
const KEPT_MS = 11 * 366 * 86_400_000

/** The table of the digests of all audit reports, the oldest first. */
export class Attestations {
  readonly #core: Core
  readonly #table = new Map<string, Attested>()

  constructor(core: Core) {
    this.#core = core
  }

  get oldest(): Attested | undefined {
    return this.#table.values().next().value
  }

  get(digest: string): Attested | undefined {
    return this.#table.get(digest)
  }

  values(): Iterable<Attested> {
    return this.#table.values()
  }

  /**
   * Stores the digest of an audit report, unless it is already stored. After adding one, deletes the oldest digest if
   * it has expired.
   */
  add(
    digest: string,
    name: string,
    { who, namespace }: { readonly who: string; readonly namespace: string },
    isRemoval = false,
  ): void {
    if (this.#table.has(digest)) return
    const core = this.#core
    const { wallMs } = core
    const attested = new Attested(digest, {
      order: core.nextOrder(),
      name,
      by: who,
      wallMs,
      namespace,
      isRemoval,
    })
    this.link(attested)
    core.rows.mark(attested)
    const oldest = this.oldest!
    if (wallMs - oldest.wallMs <= KEPT_MS) return
    this.#table.delete(oldest.digest)
    this.#charge(oldest, -1)
    core.rows.remove(oldest)
  }

  link(attested: Attested): void {
    this.#table.set(attested.digest, attested)
    this.#charge(attested, 1)
  }

  #charge({ namespace, name }: Attested, sign: 1 | -1): void {
    if (namespace === undefined) return
    this.#core.namespaces
      .open(namespace)
      .charge('reports', sign * (rowBytes.report + CHARACTER_BYTES * name.length))
  }
}
