import { type Admin, RefusedError, type RequestOf, type ResultOf } from '@tranca/client'
import { collect, pagesOf, prefixOf } from '@tranca/client/internal'
import { type Gap, gapBatches, namespacesOf } from '@tranca/health/internal'
import { rowId } from './row-id.ts'

export { type Gap, namespacesOf }

// Reads the things that have a name in a namespace, such as locks and counters. Pages show all namespaces together, so
// each list is read to its end.

/** Something that is held: a lock, a code, or permits of a semaphore. */
export interface Holding {
  readonly id: string
  readonly kind: 'lock' | 'code' | 'semaphore'
  readonly namespace: string
  readonly name: string
  /** For a lock, `exclusive` or `shared`. For a semaphore, how many of its permits are taken. */
  readonly mode: string
  /** The first few holders. */
  readonly holders: readonly Holder[]
  readonly holderCount: number
  readonly queued: number
  /** The first few waiters of the queue. They are read only for the rows of the shown page. */
  readonly waiters?: ResultOf<'lock.get'>['queue']
}

/** The holders that a row leaves out. They can be searched, and are not sent: there may be thousands. */
const furtherHolders = new WeakMap<readonly Holder[], string>()

const textOf = (holders: readonly Holder[]): string =>
  holders.map(({ owner, client }) => `${owner} ${client}`).join(' ')

/** Owners and clients of all holders. */
export const holdersText = ({ holders }: Holding): string =>
  `${textOf(holders)} ${furtherHolders.get(holders) ?? ''}`

/** A list names only the first holders of a lock or semaphore. This reads the others, for the search. */
async function readFurtherHolders(admin: Admin, { kind, namespace, name, holders }: Holding): Promise<void> {
  const op = kind === 'lock' ? 'lock.get' : 'semaphore.get'
  const texts: string[] = []
  for (let from = holders.length, isEnd = false; !isEnd;) {
    const page = await admin.request({ op, namespace, name, holdersFrom: from }).catch((error: unknown) => {
      if (!(error instanceof RefusedError && error.code === 'unknownSemaphore')) throw error
    })
    if (!page) break
    texts.push(textOf(page.holders))
    from += page.holders.length
    isEnd = from >= (page.holderCount ?? 0)
  }
  furtherHolders.set(holders, texts.join(' '))
}

async function withAllHolders(admin: Admin, rows: readonly Holding[]): Promise<readonly Holding[]> {
  const cut = rows.filter(({ kind, mode, holders, holderCount }) =>
    kind === 'semaphore' ? !mode.startsWith('0/') : holderCount > holders.length,
  )
  for (let at = 0; at < cut.length; at += readsAtOnce) {
    await Promise.all(cut.slice(at, at + readsAtOnce).map((row) => readFurtherHolders(admin, row)))
  }
  return rows
}

type Holder = ResultOf<'lock.list'>['locks'][number]['holders'][number]

/** `prefix` is what is printed before the numbers of this counter. */
export type Counter = ResultOf<'sequence.list'>['sequences'][number] & Named & { readonly prefix: string }
export type Reconciliation = ResultOf<'sequence.reconciliations'>['reconciliations'][number] & {
  readonly namespace: string
}
/** A counter with the last comparison of its company and branch. */
export type ShownCounter = Counter & { readonly reconciled?: Reconciliation | undefined }

export type Doubt = ResultOf<'sequence.inDoubt'>['numbers'][number] & { readonly namespace: string }

interface Named {
  /** The id of the row. */
  readonly id: string
  readonly namespace: string
}

async function ofAll<Row>(
  admin: Admin,
  read: (namespace: string) => Promise<readonly Row[]>,
): Promise<readonly Row[]> {
  const parts: (readonly Row[])[] = []
  for (const namespace of await namespacesOf(admin)) parts.push(await read(namespace))
  return parts.flat()
}

function lockRow(namespace: string, lock: ResultOf<'lock.list'>['locks'][number]): Holding {
  const { name, holders, holderCount = holders.length, queued } = lock
  const mode = holders[0]?.mode ?? 'delay'
  return {
    id: rowId('lock', namespace, name),
    kind: 'lock',
    namespace,
    name,
    mode,
    holders,
    holderCount,
    queued,
  }
}

export async function allHoldings(admin: Admin): Promise<readonly Holding[]> {
  const rows: Holding[] = []
  for (const namespace of await namespacesOf(admin)) {
    for await (const { locks } of pagesOf(admin, { op: 'lock.list', namespace })) {
      for (const lock of locks) rows.push(lockRow(namespace, lock))
    }
    for await (const { codes } of pagesOf(admin, { op: 'code.list', namespace })) {
      for (const { code: name, holder } of codes) {
        const id = rowId('code', namespace, name)
        rows.push({
          id,
          kind: 'code',
          namespace,
          name,
          mode: 'exclusive',
          holders: [holder],
          holderCount: 1,
          queued: 0,
        })
      }
    }
    for await (const { semaphores } of pagesOf(admin, { op: 'semaphore.list', namespace })) {
      for (const { name, used, total, queued } of semaphores) {
        const id = rowId('semaphore', namespace, name)
        rows.push({
          id,
          kind: 'semaphore',
          namespace,
          name,
          mode: `${used}/${total}`,
          holders: [],
          holderCount: 0,
          queued,
        })
      }
    }
  }
  return withAllHolders(admin, rows)
}

/** Returns the locks that have waiters, or undefined if the leader does not know this filter. */
export async function queuedLocks(admin: Admin): Promise<readonly Holding[] | undefined> {
  const rows: Holding[] = []
  for (const namespace of await namespacesOf(admin)) {
    for await (const { locks } of pagesOf(admin, { op: 'lock.list', namespace, queued: true })) {
      if (locks.some(({ queued }) => queued === 0)) return undefined
      for (const lock of locks) rows.push(lockRow(namespace, lock))
    }
  }
  return withAllHolders(admin, rows)
}

function counterRow(namespace: string, counter: ResultOf<'sequence.list'>['sequences'][number]): Counter {
  const { company, branch, period } = counter.scope
  // The id begins with company, branch and period, because rows with the same name are sorted by id.
  const order = encodeURIComponent(`${company} ${branch} ${period} `)
  return {
    ...counter,
    prefix: prefixOf(counter.spec, counter.scope),
    namespace,
    id: order + rowId(namespace, counter.name, company, branch, period),
  }
}

export const allCounters = (
  admin: Admin,
  only?: RequestOf<'sequence.list'>['only'],
): Promise<readonly Counter[]> =>
  ofAll(admin, async (namespace) => {
    const rows: Counter[] = []
    for await (const { sequences } of pagesOf(admin, {
      op: 'sequence.list',
      namespace,
      ...(only && { only }),
    })) {
      for (const counter of sequences) rows.push(counterRow(namespace, counter))
    }
    return rows
  })

export const allReconciliations = (admin: Admin): Promise<readonly Reconciliation[]> =>
  ofAll(admin, async (namespace) => {
    const { rows } = await collect(admin, { op: 'sequence.reconciliations', namespace }, 'reconciliations')
    return rows.map((one) => ({ ...one, namespace }))
  })

export function withReconciliations(
  counters: readonly Counter[],
  results: readonly Reconciliation[],
): readonly ShownCounter[] {
  if (results.length === 0) return counters
  const found = new Map(results.map((one) => [rowId(one.namespace, one.name, one.company, one.branch), one]))
  return counters.map((counter) => {
    const { namespace, name, scope } = counter
    return {
      ...counter,
      reconciled: found.get(rowId(namespace, name, scope.company.trim(), scope.branch.trim())),
    }
  })
}

/** How many locks have their holders read at the same time. */
const readsAtOnce = 16

/** The gap records and the stranded numbers of the counters that have some. */
export async function allGaps(admin: Admin, counters: readonly Counter[]): Promise<readonly Gap[]> {
  const all: Gap[] = []
  let runs = 0
  for await (const gaps of gapBatches(admin, counters)) {
    for (const gap of gaps) all.push(gap.kind === 'free' ? { ...gap, id: -++runs } : gap)
  }
  return all
}

export const allDoubts = (admin: Admin): Promise<readonly Doubt[]> =>
  ofAll(admin, async (namespace) => {
    const { rows } = await collect(admin, { op: 'sequence.inDoubt', namespace }, 'numbers')
    return rows.map((one) => ({ ...one, namespace }))
  })
