import type { Chunks } from '@tranca/web/server'
import type { Db } from '../store/store.ts'

const CHUNK_SIZE = 5_000

/**
 * Reads all rows of a growing table in chunks, the latest first.
 *
 * @param read returns at most `size` rows whose keys are below `before`, the largest key first
 */
export async function latestFirst<Row>(
  db: Db,
  table: 'audit' | 'mails',
  read: (before: number | undefined, size: number) => Promise<readonly Row[]>,
  keyOf: (row: Row) => number,
): Promise<Chunks<Row>> {
  async function* chunks() {
    let rows = await read(undefined, CHUNK_SIZE)
    yield rows
    while (rows.length === CHUNK_SIZE) {
      rows = await read(keyOf(rows.at(-1)!), CHUNK_SIZE)
      yield rows
    }
  }
  const { count } = await db
    .selectFrom(table)
    .select(({ fn }) => fn.countAll().as('count'))
    .executeTakeFirstOrThrow()
  return { count: Number(count), chunks: chunks() }
}
