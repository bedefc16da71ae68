import { collect, pagesOf } from '@tranca/client/internal'
import type { Context } from './context.ts'
import { otherNamespacesWith } from './numbering/other-namespaces.ts'

/** A shorter list comes too fast for a count to help. */
const PROGRESS_ROWS = 10_000

/**
 * `collect` for a list that people read. A terminal sees how far a long list is, and an empty list of one namespace says which
 * others have entries.
 */
export function collectFor(context: Context): typeof collect {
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
    if (list.total > 0 || !('namespace' in request) || out.form === 'json') return list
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
