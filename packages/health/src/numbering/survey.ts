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

/** An alarm job has two minutes for all its work. */
const DEADLINE_MS = 40_000
/** Rows of one kind that are kept. */
const KEPT_MAX = 10_000
/** Beyond that, each namespace still keeps so many, so that none hides the troubles of another. */
const KEPT_OF_EACH = 10
/** A round trip costs the leader more than the read of a small namespace, so this many are asked for together. More would hold up its turns. */
const NAMESPACES_AT_ONCE = 8

/** Reads only the counters that need attention, and keeps only the comparisons that do. */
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

/** Asks for the first page now. Its error comes when the pages are read. */
function prefetched<Page>(pages: AsyncGenerator<Page>): AsyncIterable<Page> {
  const first = pages.next()
  first.catch(() => {})
  return (async function* () {
    yield (await first).value
    yield* pages
  })()
}

/** Rows that come namespace after namespace. */
class Kept<Row extends { readonly namespace: string }> {
  readonly rows: Row[] = []

  /** False: there is no room for it. */
  add(row: Row): boolean {
    const isFull = this.rows.length >= KEPT_MAX && this.rows.at(-KEPT_OF_EACH)!.namespace === row.namespace
    if (!isFull) this.rows.push(row)
    return !isFull
  }
}

class Survey {
  readonly counters = new Kept<Counter>()
  readonly differing = new Kept<Reconciliation>()
  readonly old = new Kept<Reconciliation>()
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

  /** Returns the namespaces of which something, or everything, is not read. */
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
      // An older leader ignores the filter, and its healthy counters must not use up the room.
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
    try {
      for await (const page of reconciliations) {
        for (const one of page.reconciliations) isWhole = this.#note({ ...one, namespace }) && isWhole
        if (page.next !== undefined && this.#isLate) return false
      }
    } catch (error) {
      // A leader of an older version keeps none.
      if (!(error instanceof RefusedError && error.code === 'unknownOperation')) throw error
    }
    return isWhole
  }

  #note(result: Reconciliation): boolean {
    if (result.differences > 0) return this.differing.add(result)
    if (isReconciledLongAgo(result, this.#nowMs)) return this.old.add(result)
    const { documents = 0, wallMs = result.wallMs } = this.agreed ?? {}
    this.agreed = { documents: documents + result.documents, wallMs: Math.min(wallMs, result.wallMs) }
    return true
  }
}
