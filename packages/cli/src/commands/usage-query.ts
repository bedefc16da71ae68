import type { RequestOf, ResultOf } from '@tranca/client'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { complaint } from '../errors.ts'
import { collectFor } from '../lists.ts'
import { parseEnd, parseMoment } from '../moments.ts'

// This file reads the license usage for `license usage`, `license top` and `license report`.

const HOUR_MS = 3_600_000

export interface QueryOptions {
  readonly from?: string
  readonly to?: string
  readonly homologation?: boolean
}

export type UsageQuery = Pick<RequestOf<'license.usage'>, 'fromMs' | 'toMs' | 'by'> & {
  readonly part: 'counted' | 'homologation'
}
export type Usage = ResultOf<'license.usage'> & {
  readonly total: number
}

/** Builds the usage query from the options. Usage is stored by the hour, so the start is rounded down to one. */
export function queryOf({ io, out }: Context, options: QueryOptions, by: UsageQuery['by']): UsageQuery {
  const { from = '24h', to, homologation } = options
  const nowMs = io.now()
  const fromMs = Math.max(0, Math.floor(parseMoment('--from', from, nowMs) / HOUR_MS) * HOUR_MS)
  const toMs = to === undefined ? Math.ceil(nowMs) + 1 : parseMoment('--to', to, nowMs)
  // A date in `--to` is not included, so that `--from 2026-11-01 --to 2026-12-01` means November. Say so.
  if (to !== undefined && parseEnd('--to', to, nowMs) > toMs) out.say('say.endsBeforeDay', { to })
  if (toMs <= fromMs) throw complaint('toBeforeFrom')
  return { fromMs, toMs, by, part: homologation ? 'homologation' : 'counted' }
}

export async function readUsage(
  context: Context,
  query: UsageQuery,
  limit = Number.MAX_SAFE_INTEGER,
): Promise<Usage> {
  const { rows, total, last } = await context.withAdmin((admin) =>
    collectFor(context)(admin, { op: 'license.usage', ...query }, 'rows', { limit }),
  )
  return { ...last, rows, total }
}

/** Reads the license usage of homologation installations, if `shown` leaves it out and there is any. */
export async function readHomologation(
  context: Context,
  query: UsageQuery,
  shown: Usage,
  limit?: number,
): Promise<Usage | undefined> {
  if (shown.installations?.includes('homologation') !== false) return undefined
  const usage = await readUsage(context, { ...query, part: 'homologation' }, limit)
  return usage.rows.length > 0 ? usage : undefined
}

/** Gives a table its title if it shows only homologation. */
export function sayPart({ out, texts }: Context, { installations }: Usage): void {
  if (installations?.length === 1 && installations[0] === 'homologation')
    out.line(texts.get('say.homologationApart'))
}

/** Returns the sentence that says since when the cluster has usage data. */
export function coverageOf({ texts }: Context, { dataFromMs }: Usage): string {
  return dataFromMs === undefined
    ? texts.get('say.usageNone')
    : texts.get('say.usageFrom', { from: formatMoment(dataFromMs) })
}

/** Warns on stderr if the usage data does not cover the whole period, because an export has no place to say so. */
export function warnOfCoverage({ out }: Context, { fromMs }: UsageQuery, { dataFromMs }: Usage): void {
  if (dataFromMs === undefined) out.warn('say.usageNone')
  else if (dataFromMs > fromMs) out.warn('say.usageFrom', { from: formatMoment(dataFromMs) })
}
