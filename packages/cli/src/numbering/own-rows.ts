import { passing, type Requester } from '@tranca/client/internal'
import { limits } from '@tranca/protocol'
import { listCountersOf, SequenceNames } from '@tranca/settlement'
import type { DocumentRow } from '@tranca/tool/internal'
import type { DocumentFiles } from './documents.ts'

/**
 * Yields a report's rows without those of other sequences. A column `sequence` may also be an item's position, so a row
 * is left out only if its cell names a known sequence and is not just digits.
 */
export async function* ownRows(
  session: Requester,
  input: DocumentFiles,
  name: string,
  onLeftOut: (count: number) => void,
): AsyncGenerator<readonly DocumentRow[]> {
  let names: ReadonlySet<string> | undefined
  // Also look up names without a counter, because a removed sequence may still have documents in the report.
  const withoutCounters = new SequenceNames(session)
  for await (const rows of input.read()) {
    if (rows[0]?.sequence === undefined) {
      yield rows
      continue
    }
    names ??= await namesIn(session)
    const others = new Set<string>()
    for (const cell of new Set(rows.map(({ sequence = name }) => sequence))) {
      if (cell === name) continue
      if (names.has(cell) || (mayBeName(cell) && (await withoutCounters.stateOf(cell)) !== 'unknown'))
        others.add(cell)
    }
    const own = rows.filter(({ sequence = name }) => !others.has(sequence))
    onLeftOut(rows.length - own.length)
    yield own
  }
}

function mayBeName(cell: string): boolean {
  return /\D/.test(cell) && /^\P{Cc}+$/u.test(cell) && Buffer.byteLength(cell) <= limits.nameSizeMax
}

async function namesIn(session: Requester): Promise<Set<string>> {
  const counters = await listCountersOf(session, [session.namespace]).catch(passing('denied'))
  return new Set(
    counters instanceof Error ? [] : counters.map(({ name }) => name).filter((name) => /\D/.test(name)),
  )
}
