import type { Reader } from '../admin/lists.ts'
import type { ResultOf } from '../operations.ts'

export type Database = ResultOf<'sequence.databases'>['databases'][number]

/**
 * Returns the ERP databases that draw numbers in a namespace. It reads all pages, so each database has the full list of
 * the numbers that are missing from its table `tranca_numbers`.
 */
export async function readDatabases(reader: Reader, namespace: string): Promise<Database[]> {
  const request = { op: 'sequence.databases', namespace } as const
  const all: Database[] = []
  let after: number | undefined
  do {
    const page: ResultOf<'sequence.databases'> = await reader.request({
      ...request,
      ...(after !== undefined && { after }),
    })
    for (const found of page.databases) {
      const missing = [...found.missing]
      for (let rest: Database | undefined = found; rest !== undefined && rest.moreRanges > 0;) {
        rest = (await reader.request({ ...request, database: found.database, skip: missing.length }))
          .databases[0]
        missing.push(...(rest?.missing ?? []))
      }
      all.push({ ...found, missing, moreRanges: 0 })
    }
    after = page.next
  } while (after !== undefined)
  return all
}

/**
 * Returns true if the database has lost committed numbers. A number that was open at the time of the loss may then be
 * on a lost document, so it must never be issued again.
 */
export function hasLostCommits({ missing, missingSinceMs }: Database): boolean {
  return missing.some(({ inDoubt }) => !inDoubt || missingSinceMs !== undefined)
}
