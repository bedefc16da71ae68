import { levelMin } from '@tranca/protocol'
import { LevelError } from './level-error.ts'
import { isRecord, throwInvalidRow, toLedgerError } from './row-shape.ts'
import type { Prefix, RowEntry } from './rows.ts'
import type { State } from './state.ts'
import type { Restoring, Stored, Table } from './table.ts'
import { tables } from './tables.ts'

/** The key of the row with the ledger's shared state. Its table has only this one row. */
const CORE = 'x'

/**
 * Fills an empty state from stored rows, which may be in any order. Lists and queues are sorted by the stored `order`
 * of their items, so they equal the originals.
 *
 * @param levelMax the highest feature level that this version supports
 * @throws LevelError if the state has a higher feature level
 * @throws LedgerError if a row has an invalid form or contradicts other rows, or if the level is below `levelMin`
 */
export function restoreRows(
  state: State,
  rows: Iterable<RowEntry>,
  levelMax = Number.POSITIVE_INFINITY,
): void {
  const stored = groupAndValidateRows(rows, levelMax)
  /** The row that is being restored, so that an error can name it. */
  let at: RowEntry | undefined
  const entriesOf = function* (prefix: string): Generator<Stored<unknown>> {
    // Take the rows off the list one by one, so that each can be garbage collected once it is restored. The heap then
    // never holds both all rows and the whole ledger.
    const entries = stored.get(prefix)!.reverse()
    while (entries.length > 0) {
      const { key, value } = entries.pop()!
      at = { key: `${prefix}/${key}`, value }
      yield { key, value }
    }
    at = undefined
  }
  const links: { readonly order: number; readonly link: () => void; readonly of: RowEntry | undefined }[] = []
  const ends: { readonly finish: () => void; readonly of: RowEntry | undefined }[] = []
  const restoring: Restoring = {
    ownerOf: (session, name) => state.sessions.get(session).owner(name),
    link: (order, link) => links.push({ order, link, of: at }),
    atEnd: (finish) => ends.push({ finish, of: at }),
  }
  try {
    for (const [prefix, table] of Object.entries(tables)) table.restore(state, entriesOf(prefix), restoring)
    for (const { link, of } of links.sort((a, b) => a.order - b.order)) {
      at = of
      link()
    }
    for (const { finish, of } of ends) {
      at = of
      finish()
    }
  } catch (error) {
    throw toLedgerError(at ?? { key: '', value: undefined }, error)
  }
}

/** Groups the stored rows by table, and validates each row. */
function groupAndValidateRows(
  rows: Iterable<RowEntry>,
  levelMax: number,
): ReadonlyMap<string, Stored<unknown>[]> {
  const stored = new Map<string, Stored<unknown>[]>(Object.keys(tables).map((prefix) => [prefix, []]))
  const strange: string[] = []
  for (const { key, value } of rows) {
    const hasTable = key === CORE || (key[1] === '/' && key[0] !== CORE && stored.has(key[0]!))
    if (hasTable) stored.get(key[0]!)!.push({ key: key.slice(2), value })
    else strange.push(key)
  }
  // Check the feature level before anything else, so that the rows of another version are not reported as damaged.
  checkLevel(stored.get(CORE)![0]?.value, levelMax)
  for (const key of strange) throwInvalidRow(key, '', key, 'the key of a known table')
  for (const [prefix, { shape, order }] of Object.entries<Table<Prefix, unknown>>(tables)) {
    const entries = stored.get(prefix)!
    for (const { key, value } of entries) shape(prefix === CORE ? CORE : `${prefix}/${key}`, value)
    if (order) entries.sort((a, b) => order(a) - order(b))
  }
  return stored
}

function checkLevel(core: unknown, levelMax: number): void {
  if (!isRecord(core)) return
  // Rows of feature level 1 do not have the field.
  const { level = 1 } = core
  if (typeof level !== 'number') return
  if (level > levelMax) throw new LevelError(level, levelMax)
  if (level < levelMin)
    throwInvalidRow(CORE, 'level', level, `at least ${levelMin} (raise older rows with @tranca/converter)`)
}
