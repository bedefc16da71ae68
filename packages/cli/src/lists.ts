import { RefusedError } from '@tranca/client'
import { collect, pagesOf, type Reader } from '@tranca/client/internal'
import { listNamespaces } from '@tranca/settlement'
import type { Cell, ColumnName } from './columns.ts'
import type { Context } from './context.ts'
import { otherNamespacesWith } from './numbering/other-namespaces.ts'
import { warnOfMore } from './pages.ts'

/** A terminal shows the progress of a long list at every multiple of this many rows. */
const PROGRESS_ROWS = 10_000

/**
 * Wraps `collect`, which reads all pages of a list (such as the locks), with messages for people. A terminal shows how
 * many rows have been read. If the list is empty in the requested namespace, a message names the namespaces in which it
 * is not.
 *
 * @param listsAll true to leave out that message, because the caller prints the lists of all namespaces
 */
export function collectFor(context: Context, listsAll = false): typeof collect {
  const { io, out, texts } = context
  return async (reader, request, field, options = {}) => {
    const isWanted = options.where ?? (() => true)
    let count = 0
    let shown = ''
    const where: typeof isWanted = (row) => {
      if (++count % PROGRESS_ROWS === 0 && io.stderr.isTTY) {
        shown = texts.get('say.rowsRead', { count })
        io.stderr.write(`\r${shown}`)
      }
      return isWanted(row)
    }
    const list = await collect(reader, request, field, { ...options, where }).finally(() => {
      if (shown !== '') io.stderr.write(`\r${' '.repeat(shown.length)}\r`)
    })
    if (list.total > 0 || !('namespace' in request) || out.form === 'json' || listsAll) return list
    const others = await otherNamespacesWith(context, async (admin, namespace) => {
      for await (const page of pagesOf(admin, { ...request, namespace } as typeof request, 1))
        if ((page[field] as typeof list.rows).some(isWanted)) return true
      return false
    })
    if (others.length > 0)
      out.sayEmpty('say.noneHere', { here: context.namespace, others: others.join(', '), other: others[0] })
    return list
  }
}

/** Describes how to read one kind of entries from a namespace, such as its locks, and how to show them in a table. */
interface NamespaceList<Row> {
  readonly limit: number
  read(
    collector: typeof collect,
    reader: Reader,
    namespace: string,
  ): Promise<{ readonly rows: readonly Row[]; readonly total: number }>
  readonly columns: readonly ColumnName[]
  cells(row: Row): readonly Cell[]
}

/**
 * Prints a list, and returns the number of its entries. At a terminal, if no namespace was chosen, the list covers all
 * namespaces that the user may read. In a pipe or as JSON, it covers one namespace.
 */
export async function printList<Row>(context: Context, list: NamespaceList<Row>): Promise<number> {
  const { out, namespace: own } = context
  const listsAll = out.isForPerson && !context.isNamespaceChosen
  const found: { readonly namespace: string; readonly row: Row }[] = []
  let total = 0
  await context.withAdmin(async (admin) => {
    const namespaces = listsAll ? await listNamespaces(admin, own) : [own]
    let denials = 0
    for (const namespace of namespaces) {
      try {
        const part = await list.read(collectFor(context, listsAll), admin, namespace)
        for (const row of part.rows.slice(0, list.limit - found.length)) found.push({ namespace, row })
        total += part.total
      } catch (error) {
        // Skip a namespace that the caller may not read. It is an error only if all namespaces deny access.
        const isDenied = error instanceof RefusedError && error.code === 'denied'
        if (!isDenied || ++denials === namespaces.length) throw error
      }
    }
  })
  out.data(
    found.map(({ row }) => row),
    () => {
      const other = found.find(({ namespace }) => namespace !== own)?.namespace
      out.table(
        other === undefined ? list.columns : ['namespace', ...list.columns],
        found.map(({ namespace, row }) =>
          other === undefined ? list.cells(row) : [namespace, ...list.cells(row)],
        ),
        { namespace: other },
      )
    },
  )
  warnOfMore(out, list.limit, total)
  return total
}
