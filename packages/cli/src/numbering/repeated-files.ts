import { createHash } from 'node:crypto'
import { readFileSync, realpathSync } from 'node:fs'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { type Input, unreadable } from './query-files.ts'

/** An input with its path, which is undefined for a pipe. */
type NamedInput = Input & { readonly path: string | undefined }

/** The largest report, in bytes, that is checked for being a copy of another. The check reads the file into memory. */
const COMPARED_SIZE_MAX = 16 * 1024 * 1024

/** Drops a file that the command line names a second time. Otherwise each of its numbers would seem to be on two documents. */
export function withoutRepeats<One extends NamedInput>({ out }: Context, inputs: readonly One[]): One[] {
  const seen = new Set<string>()
  return inputs.filter(({ path, label }) => {
    // Keep pipes and paths such as /dev/stdin unchecked, because they may have no real path to compare.
    if (path === undefined || path.startsWith('/dev/')) return true
    const real = realpathSync(path)
    const isFirst = !seen.has(real)
    if (!isFirst) out.warn('reconcile.givenTwice', { file: printable(label) })
    seen.add(real)
    return isFirst
  })
}

/**
 * Warns of two report files with the same content, such as `report.csv` and `report (1).csv`. Both are still read,
 * because two databases may really have the same numbers. Invoice files need no warning, because each invoice has a
 * unique access key, which tells a copy from a second invoice.
 */
export function warnOfCopies({ out }: Context, inputs: readonly NamedInput[]): void {
  const tables = inputs.filter(
    ({ path, stats }) =>
      path !== undefined &&
      !/\.(xml|zip)$/i.test(path) &&
      stats.isFile() &&
      stats.size > 0 &&
      stats.size <= COMPARED_SIZE_MAX,
  )
  if (tables.length < 2) return
  const labels = new Map<string, string>()
  for (const { path, label } of tables) {
    const digest = digestOf(path!, label)
    const original = labels.get(digest)
    if (original === undefined) labels.set(digest, label)
    else out.warn('reconcile.sameContent', { file: printable(label), original: printable(original) })
  }
}

function digestOf(path: string, label: string): string {
  try {
    return createHash('sha256').update(readFileSync(path)).digest('hex')
  } catch (error) {
    throw unreadable(label, error)
  }
}
