import type { Source } from '@tranca/node'
import type { Context } from '../context.ts'
import { formatDuration, formatMoment } from '../durations.ts'

/** Returns the summary of a backup or data directory for the JSON output, without its bulky rows. */
export function sourceData(source: Source): object {
  const { rows: _rows, points: _points, ...summary } = source
  return summary
}

export function tellSources({ out, io }: Context, sources: readonly Source[]): void {
  out.table(
    [
      'source',
      'cluster',
      'node',
      'incarnation',
      'index',
      'committed',
      'lastEntry',
      'age',
      'sessions',
      'serial',
    ],
    sources.map((source) => [
      source.path,
      source.cluster,
      source.node,
      source.incarnation || '1',
      source.index,
      source.committed,
      source.wallMs > 0 ? formatMoment(source.wallMs) : undefined,
      source.wallMs > 0 ? formatDuration(Math.max(0, io.now() - source.wallMs)) : undefined,
      source.sessions,
      source.keySerial || undefined,
    ]),
  )
}

/** Prints the last number of each counter in a backup, which the administrator compares with the ERP's documents. */
export function tellNumbers({ out }: Context, { numbers }: Source): void {
  if (numbers.length === 0) return
  out.line('')
  out.table(
    ['namespace', 'name', 'company', 'branch', 'period', 'last'],
    numbers.map(({ namespace, name, scope, last }) => [
      namespace,
      name,
      scope.company,
      scope.branch,
      scope.period,
      last,
    ]),
  )
}
