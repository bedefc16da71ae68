import type { Ledger } from '@tranca/ledger'
import {
  USAGE_DAYS_SENT_MAX,
  USAGE_FEATURES_MAX,
  USAGE_HOURLY_ROWS,
  USAGE_ROWS_MAX,
  type UsageDay,
} from '@tranca/license-key'
import { HOMOLOGATION_USE } from '@tranca/license-key/internal'
import { limits, type ResultOf } from '@tranca/protocol'

const DAY_MS = 86_400_000

export interface UsageReport {
  readonly rows: readonly UsageDay[]
  /** The first day that this usage report does not include, in days since 1970 (UTC). */
  readonly nextDay: number
}

type UsageRows = ResultOf<'license.usage'>['rows']

interface ReportOptions {
  /** True if the usage report also includes the refused users by cause, and the use in each hour of a day. */
  readonly isDetailed: boolean
}

/**
 * Builds the report of license use that is sent to the vendor with an online validation, if the configuration or the
 * vendor's terms ask for it. The report has totals by product for whole days (UTC), from the first unsent day (at most
 * `USAGE_DAYS_SENT_MAX` days ago) until yesterday. Days that do not fit are sent with the next validation. A report
 * that includes features lists the use by homologation (test) installations as one more feature. Users and companies
 * are never sent.
 */
export function usageReport(
  ledger: Pick<Ledger, 'licenses'>,
  since: Pick<ResultOf<'license.validity'>, 'validatedMs' | 'calendarMs' | 'sentDay'>,
  options: ReportOptions = { isDetailed: false },
): UsageReport {
  const today = Math.floor(since.calendarMs / DAY_MS)
  const unsent = since.sentDay ?? Math.floor(since.validatedMs / DAY_MS)
  const rows: UsageDay[] = []
  let day = Math.max(unsent, today - USAGE_DAYS_SENT_MAX)
  for (; day < today; day += 1) {
    const plain = rowsOfDay(ledger, day * DAY_MS, options)
    const more = options.isDetailed ? withFeatures(plain, ledger, day * DAY_MS) : plain
    const isFull = sizeOf(rows) + sizeOf(more) > (options.isDetailed ? USAGE_HOURLY_ROWS : USAGE_ROWS_MAX)
    if (isFull && rows.length > 0) break
    rows.push(...more)
  }
  return { rows, nextDay: day }
}

/**
 * Returns the size of a usage report in rows. Each feature of a product counts as one more row, so that the request
 * stays within its size limit.
 */
function sizeOf(rows: readonly UsageDay[]): number {
  return rows.reduce((size, { features = {} }) => size + 1 + Object.keys(features).length, 0)
}

/**
 * Adds the most used features of each product to one day's rows of a usage report. Returns the rows without features if
 * the result would be too large.
 */
function withFeatures(rows: UsageDay[], ledger: Pick<Ledger, 'licenses'>, fromMs: number): UsageDay[] {
  const apart = usedOn(ledger, fromMs, 'product', 'homologation')
  const most = [
    ...apart.map((use) => ({ ...use, key: `${HOMOLOGATION_USE}/${use.key}` })),
    ...usedOn(ledger, fromMs, 'feature').toSorted((a, b) => b.unitMs - a.unitMs),
  ]
  const none = { day: formatDay(fromMs), unitMs: 0, checkouts: 0, peak: 0, denied: 0 }
  const onlyApart = apart
    .map(({ key }) => ({ ...none, product: Number(key) }))
    .filter(({ product }) => !rows.some((row) => row.product === product))
  const detailed = [...rows, ...onlyApart].map((row) => {
    const features = most
      .filter(({ key }) => key.endsWith(`/${row.product}`))
      .slice(0, USAGE_FEATURES_MAX)
      .map(({ key, unitMs, checkouts, peak, refusedUsers: denied = 0 }) => {
        return [key.slice(0, key.indexOf('/')), { unitMs, checkouts, peak, denied }] as const
      })
    return features.length === 0 ? row : { ...row, features: Object.fromEntries(features) }
  })
  return sizeOf(detailed) > USAGE_HOURLY_ROWS ? rows : detailed
}

function rowsOfDay(
  ledger: Pick<Ledger, 'licenses'>,
  fromMs: number,
  { isDetailed }: ReportOptions,
): UsageDay[] {
  const used = usedOn(ledger, fromMs, 'product')
  const day = formatDay(fromMs)
  const hasDetails = isDetailed && used.length <= USAGE_HOURLY_ROWS
  const byProduct = ledger.licenses.hourlyUse(fromMs)
  return used.map(
    ({ key, unitMs, checkouts, peak, refusedUsers: denied = 0, refusedUsersByCause: causes }) => {
      const hours = byProduct.get(Number(key))
      const row = {
        day,
        product: Number(key),
        unitMs,
        checkouts,
        peak: Math.max(peak, ...(hours?.peaks ?? [])),
        denied,
      }
      return { ...row, ...(hasDetails && causes && { causes }), ...(hasDetails && hours && { hours }) }
    },
  )
}

const formatDay = (dayMs: number): string => new Date(dayMs).toISOString().slice(0, 10)

/** Returns the license use of one day, by product or by feature. Reads all pages of the ledger's result. */
function usedOn(
  ledger: Pick<Ledger, 'licenses'>,
  fromMs: number,
  by: 'product' | 'feature',
  part: Parameters<Ledger['licenses']['usageOf']>[1] = 'counted',
): UsageRows {
  const rows: UsageRows[number][] = []
  let after: string | undefined
  do {
    const page = { limit: limits.pageMax, ...(after !== undefined && { after }) }
    const read = { op: 'license.usage', fromMs, toMs: fromMs + DAY_MS, by, ...page } as const
    const { rows: more, next } = ledger.licenses.usageOf(read, part)
    rows.push(...more)
    after = next
  } while (after !== undefined)
  // Drop the row for product number 0, which collects the refused requests for features that belong to no product.
  return rows.filter(({ key }) => key !== '0')
}
