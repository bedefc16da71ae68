import { RefusedError, type ResultOf } from '@tranca/client'
import { pagesOf } from '@tranca/client/internal'
import { hasFindings } from '../counter-findings.ts'
import type { Numbering } from '../facts.ts'
import { isReconciledLongAgo } from '../rules/numbers.ts'
import { type GapsDue, gapsDue, joinGapsDue } from './gap-filing.ts'
import { type Counter, gapBatches, namespacesOf, type Reader } from './lists.ts'

type Reconciliation = ResultOf<'sequence.reconciliations'>['reconciliations'][number] & {
  readonly namespace: string
}

/**
 * The default time limit for reading the state of all sequences. It must fit into the two minutes that an alarm job has
 * for all its work.
 */
const DEADLINE_MS = 40_000
/**
 * The limit on the rows that the health check keeps in each of its lists of counters and of comparisons with documents.
 */
const KEPT_MAX = 10_000
/**
 * The number of rows that each namespace may still add after a list has reached `KEPT_MAX`, so that one namespace
 * cannot hide the problems of another.
 */
const KEPT_PER_NAMESPACE = 10
/**
 * The number of namespaces that are requested concurrently. A round trip costs the leader more than reading a small
 * namespace, so batching helps. A larger batch would delay the leader's event loop.
 */
const NAMESPACES_AT_ONCE = 8

/**
 * Reads the state of numbering in all namespaces for the health rules. Reads only the counters that need attention.
 * Keeps only the comparisons with ERP documents that need attention, and sums up the others.
 */
export async function surveyNumbering(admin: Reader, nowMs: number, budgetMs = DEADLINE_MS) {
  const survey = new Survey(admin, nowMs, budgetMs)
  const unread: string[] = []
  const namespaces = await namespacesOf(admin)
  for (let at = 0; at < namespaces.length; at += NAMESPACES_AT_ONCE)
    unread.push(...(await survey.read(namespaces.slice(at, at + NAMESPACES_AT_ONCE))))
  const { counters, differing, old, agreed, due } = survey
  return {
    counters: counters.rows,
    reconciliations: [...differing.rows, ...old.rows],
    ...(agreed && { agreed }),
    gapsDue: due,
    ...(unread.length > 0 && { unread: { count: unread.length, namespace: unread[0]! } }),
  }
}

interface Lists {
  readonly namespace: string
  readonly counters: AsyncIterable<ResultOf<'sequence.list'>>
  readonly reconciliations: AsyncIterable<ResultOf<'sequence.reconciliations'>>
}

function listsOf(admin: Reader, namespace: string): Lists {
  return {
    namespace,
    counters: prefetched(pagesOf(admin, { op: 'sequence.list', namespace, only: 'attention' })),
    reconciliations: prefetched(pagesOf(admin, { op: 'sequence.reconciliations', namespace })),
  }
}

/**
 * Requests the first page immediately, and returns an iterable of all pages. An error of that first request is thrown
 * only when the caller iterates.
 */
function prefetched<Page>(pages: AsyncGenerator<Page>): AsyncIterable<Page> {
  const first = pages.next()
  first.catch(() => {})
  return (async function* () {
    yield (await first).value
    yield* pages
  })()
}

/**
 * A list of rows with a size limit, in which every namespace can still store a few rows. Rows must be added one
 * namespace after another.
 */
class BoundedRows<Row extends { readonly namespace: string }> {
  readonly rows: Row[] = []

  /** Adds a row to the list. Returns false, and drops the row, if the list is full. */
  add(row: Row): boolean {
    const isFull =
      this.rows.length >= KEPT_MAX && this.rows.at(-KEPT_PER_NAMESPACE)!.namespace === row.namespace
    if (!isFull) this.rows.push(row)
    return !isFull
  }
}

class Survey {
  readonly counters = new BoundedRows<Counter>()
  readonly differing = new BoundedRows<Reconciliation>()
  readonly old = new BoundedRows<Reconciliation>()
  agreed: Numbering['agreed']
  due: GapsDue
  readonly #admin: Reader
  readonly #nowMs: number
  readonly #endMs: number

  constructor(admin: Reader, nowMs: number, budgetMs: number) {
    this.#endMs = performance.now() + budgetMs
    this.#admin = admin
    this.#nowMs = nowMs
    this.due = gapsDue([], nowMs)
  }

  /**
   * Reads the counters and the document comparisons of these namespaces. Returns the namespaces that were not read
   * completely.
   */
  async read(namespaces: readonly string[]): Promise<readonly string[]> {
    if (this.#isLate) return namespaces
    const unread: string[] = []
    for (const lists of namespaces.map((namespace) => listsOf(this.#admin, namespace)))
      if (!(await this.#readOne(lists))) unread.push(lists.namespace)
    return unread
  }

  async #readOne(lists: Lists): Promise<boolean> {
    if (this.#isLate) return false
    try {
      const hasAllCounters = await this.#readCounters(lists)
      return (await this.#readReconciliations(lists)) && hasAllCounters
    } catch (error) {
      if (error instanceof RefusedError && error.code === 'namespaceBusy') return false
      throw error
    }
  }

  get #isLate(): boolean {
    return performance.now() > this.#endMs
  }

  async #readCounters({ namespace, counters }: Lists): Promise<boolean> {
    const admin = this.#admin
    const kept = this.counters.rows.length
    let isWhole = true
    for await (const page of counters) {
      // The leader also lists counters that are close to a finding, and those must not fill the limited list.
      const wanted = page.sequences.filter((one) => hasFindings(one) || (one.mustFile && one.gaps > 0))
      isWhole =
        wanted.every((counter) => this.counters.add({ ...counter, namespace })) &&
        !(page.next !== undefined && this.#isLate)
      if (!isWhole) break
    }
    const filed = this.counters.rows.slice(kept).filter(({ mustFile }) => mustFile)
    for await (const gaps of gapBatches(admin, filed)) {
      this.due = joinGapsDue(this.due, gapsDue(gaps, this.#nowMs))
      if (this.#isLate) return false
    }
    return isWhole
  }

  async #readReconciliations({ namespace, reconciliations }: Lists): Promise<boolean> {
    let isWhole = true
    for await (const page of reconciliations) {
      for (const one of page.reconciliations)
        isWhole = this.#addReconciliation({ ...one, namespace }) && isWhole
      if (page.next !== undefined && this.#isLate) return false
    }
    return isWhole
  }

  #addReconciliation(result: Reconciliation): boolean {
    if (result.differences > 0) return this.differing.add(result)
    if (isReconciledLongAgo(result, this.#nowMs)) return this.old.add(result)
    const { documents = 0, wallMs = result.wallMs } = this.agreed ?? {}
    this.agreed = { documents: documents + result.documents, wallMs: Math.min(wallMs, result.wallMs) }
    return true
  }
}
