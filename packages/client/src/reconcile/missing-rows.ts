import { limits } from '@tranca/protocol'
import { type Compared, divider, type Range, type Rules } from './compare.ts'
import { type Database, readDatabases } from './read-databases.ts'
import { type CounterDocuments, scopeKey } from './sorter.ts'
import type { MissingRows, Requester, Scope } from './types.ts'

// This file checks numbers whose rows are missing from the table `tranca_numbers`. A missing row does not prove that
// the document is lost, so the numbers are looked up in the ERP's documents.

type Missing = Database['missing'][number] & { readonly database: number; readonly sinceMs: number }

/**
 * The maximum age of a list of the ERP's documents that is accepted as proof that a document has survived a data loss
 * of the database. The database may have lost data again since an older list was read, and the cluster does not store
 * the time of a second loss.
 */
const AGE_MAX_MS = 3_600_000

/** The numbers of one sequence whose rows are missing from the table `tranca_numbers` of any database. */
export class MissingNumbers {
  readonly #session: Requester
  readonly #missing: readonly Missing[]

  private constructor(session: Requester, missing: readonly Missing[]) {
    this.#session = session
    this.#missing = missing
  }

  /**
   * Reads from the cluster which numbers of the sequence are missing from the tables `tranca_numbers`. Call it before
   * the query for the documents runs, so that documents read before a data loss cannot hide that loss.
   */
  static async read(session: Requester, name: string): Promise<MissingNumbers> {
    const databases = await readDatabases(session, session.namespace)
    const all = databases.flatMap(({ database, missing, missingSinceMs = 0, emptied }) => [
      ...missing.map((one) => ({ ...one, database, sinceMs: missingSinceMs })),
      ...(emptied?.numbers.map((one) => ({ ...one, database, sinceMs: emptied.sinceMs })) ?? []),
    ])
    return new MissingNumbers(
      session,
      all.filter((one) => one.name === name),
    )
  }

  /**
   * Looks up in the documents the numbers of one counter whose rows are missing from `tranca_numbers`. Reports to the
   * cluster which of them are on documents, and returns the state of each range.
   */
  async judge(
    { scope, values, range, faults }: CounterDocuments & Compared,
    rules: Rules,
    ageMs: number,
  ): Promise<MissingRows[]> {
    const missing = this.#missing.filter((one) => scopeKey(one.scope) === scopeKey(scope))
    if (range === undefined || missing.length === 0) return []
    const divide = divider(values, rules)
    const parts = missing
      .flatMap((one) => divide(one, range).map((part) => ({ ...one, ...part })))
      // Leave out a number that is in doubt (the cluster does not know whether it was used) if the ERP's document list
      // has it. A repair confirms such a number anyway, so its missing row in `tranca_numbers` needs no handling.
      .filter(({ inDoubt, isListed }) => !(inDoubt && isListed))
    const isFresh = ageMs <= AGE_MAX_MS && missing.every(({ sinceMs }) => sinceMs <= rules.readMs)
    const found = isFresh ? parts.filter(({ isListed }) => isListed) : []
    await reportDocumented(this.#session, { name: missing[0]!.name, scope }, found)
    const lost = faults.filter(({ kind }) => kind === 'lost')
    const stateOf = ({ from, to, inDoubt, isListed }: (typeof parts)[number]): MissingRows['state'] => {
      if (!isFresh) return 'undecided'
      if (isListed) return 'onDocument'
      if (inDoubt) return 'held'
      return lost.some((one) => one.from <= from && to <= one.to) ? 'lost' : 'undecided'
    }
    return parts.map((part) => {
      const { database, from, to, count } = part
      return { state: stateOf(part), database, scope, from, to, count }
    })
  }
}

/** Reports to the cluster that the numbers in `found` are on documents. Returns how many numbers changed their state. */
export async function reportDocumented(
  session: Requester,
  about: { readonly name: string; readonly scope: Scope; readonly repair?: boolean },
  found: readonly Range[],
): Promise<number> {
  let count = 0
  for (let at = 0; at < found.length; at += limits.numbersPerRequestMax) {
    const ranges = found.slice(at, at + limits.numbersPerRequestMax).map(({ from, to }) => ({ from, to }))
    count += (await session.request({ op: 'sequence.documented', ...about, ranges })).count
  }
  return count
}
