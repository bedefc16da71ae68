import { passing, type Requester } from '@tranca/client/internal'
import { limits } from '@tranca/protocol'
import { listCountersOf, SequenceNames } from '@tranca/settlement'
import type { DocumentRow } from '@tranca/tool/internal'
import type { DocumentFiles } from './documents.ts'

/**
 * Leaves out the rows of other sequences. A column `sequence` may also be the ERP's own, such as the position of an item. So a
 * cell counts only if it is the name of a sequence and not just digits.
 */
export async function* ownRows(
  session: Requester,
  input: DocumentFiles,
  name: string,
  onLeftOut: (count: number) => void,
): AsyncGenerator<readonly DocumentRow[]> {
  let names: ReadonlySet<string> | undefined
  // A sequence whose counters were removed still has its documents.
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
