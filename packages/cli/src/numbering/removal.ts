import type { ResultOf, Session } from '@tranca/client'
import { RECORDS_FORMAT, writeRecords } from './records-file.ts'

// Selects what `sequence remove` or `namespace remove` removes.

export interface Removal {
  /** The sequence's name. A final `*` selects all sequences whose names begin with the rest. */
  readonly name: string
  readonly before?: string
  /** Patterns for the company and branch. With them, only counters are removed, and their sequences stay. */
  readonly scope?: { readonly company: string; readonly branch: string }
  readonly isTenant: boolean
}

type Page = ResultOf<'sequence.removal'>

const counted = ['sequences', 'counters', 'gaps', 'semaphores', 'databases'] as const
type Counts = Record<(typeof counted)[number], number>

export interface RemovalPlan extends Counts {
  /** The first few names of the sequences that would be removed. */
  readonly names: readonly string[]
  /** When a gapless counter last issued a new number. */
  readonly drawnMs?: number
  /** The removal's state: `open`, `closed` if an earlier run has begun it, or `removed` if one has finished it. */
  readonly state: string
}

type Reader = Pick<Session, 'request' | 'namespace'> & { readonly id?: number }

const NAMES_MAX = 5

/**
 * Counts what a removal would remove.
 * @throws RefusedError `removalRefused` at the first obstacle
 */
export async function planRemoval(reader: Reader, removal: Removal): Promise<RemovalPlan> {
  const counts = noCounts()
  const names = new Set<string>()
  let [drawnMs, state] = [0, 'open']
  for await (const page of pagesOf(reader, removal, false)) {
    add(counts, page)
    for (const name of page.names) if (names.size < NAMES_MAX) names.add(name)
    drawnMs = Math.max(drawnMs, page.drawnMs ?? 0)
    state = page.state
  }
  return { ...counts, names: [...names], ...(drawnMs > 0 && { drawnMs }), state }
}

/** Closes the counters, stores their records in a new file, and removes them. The counts are those of the file. */
export async function applyRemoval(
  session: Session,
  removal: Removal,
  { path, onStep }: { readonly path: string; readonly onStep: (step: 'closed' | 'recorded') => void },
): Promise<Counts & { readonly digest: string }> {
  const counts = noCounts()
  let closed: ResultOf<'sequence.close'> | undefined
  // Closes the counters, and yields their records. It runs only once the file is open, so a wrong path closes nothing.
  async function* lines(): AsyncGenerator<string> {
    closed = await session.request({ op: 'sequence.close', ...removal })
    onStep('closed')
    const { name, before, scope, isTenant } = removal
    const at = new Date(closed.closedMs).toISOString()
    yield `${JSON.stringify({ report: RECORDS_FORMAT, at, namespace: session.namespace, name, before, scope, isTenant })}\n`
    for await (const page of pagesOf(session, removal, true)) {
      add(counts, page)
      yield page.records
    }
    yield `${JSON.stringify({ record: 'end', ...counts })}\n`
  }
  const digest = await writeRecords(path, lines())
  onStep('recorded')
  let after: string | undefined
  do {
    const request = { op: 'sequence.remove', ...removal, ...closed!, digest } as const
    after = (await session.request({ ...request, ...(after !== undefined && { after }) })).next
  } while (after !== undefined)
  return { ...counts, digest }
}

async function* pagesOf(reader: Reader, removal: Removal, withRecords: boolean): AsyncGenerator<Page> {
  const { namespace, id } = reader
  const request = { op: 'sequence.removal', namespace, ...removal, withRecords } as const
  let after: string | undefined
  do {
    const page: Page = await reader.request({
      ...request,
      ...(id !== undefined && { session: id }),
      ...(after !== undefined && { after }),
    })
    yield page
    after = page.next
  } while (after !== undefined)
}

function noCounts(): Counts {
  return { sequences: 0, counters: 0, gaps: 0, semaphores: 0, databases: 0 }
}

function add(counts: Counts, page: Page): void {
  for (const field of counted) counts[field] += page[field]
}
