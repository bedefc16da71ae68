import type { Ledger } from '@tranca/ledger'
import {
  USAGE_DAYS_SENT_MAX,
  USAGE_FEATURES_MAX,
  USAGE_HOURLY_ROWS,
  USAGE_ROWS_MAX,
  type UsageDay,
} from '@tranca/license-key'
import { limits, type ResultOf } from '@tranca/protocol'

const DAY_MS = 86_400_000

export interface UsageReport {
  readonly rows: readonly UsageDay[]
  /** First day (since 1970, UTC) that is not in it. */
  readonly nextDay: number
}

type UsageRows = ResultOf<'license.usage'>['rows']

interface ReportOptions {
  /** With refused users by cause, and with the hours of each day. */
  readonly isDetailed: boolean
}

/**
 * The data that goes to the vendor with a validation, if the configuration or the terms say so. It has sums by product
 * for whole days (UTC), from the first one that the vendor does not have to yesterday. If there are too many, the next
 * validation has the rest. Users and companies are never sent.
 */
export function usageReport(
  ledger: Pick<Ledger, 'query' | 'hourlyUse'>,
  since: Pick<ResultOf<'license.validity'>, 'validatedMs' | 'calendarMs' | 'sentDay' | 'usageTerms'>,
  options: ReportOptions = { isDetailed: false },
): UsageReport {
  const today = Math.floor(since.calendarMs / DAY_MS)
  const unsent = since.sentDay ?? Math.floor(since.validatedMs / DAY_MS)
  const rows: UsageDay[] = []
  let day = Math.max(unsent, today - USAGE_DAYS_SENT_MAX)
  // A service that has said nothing about its terms is older, and refuses features.
  const hasFeatures = options.isDetailed && since.usageTerms !== undefined
  for (; day < today; day += 1) {
    const plain = dayOf(ledger, day * DAY_MS, options)
    const more = hasFeatures ? withFeatures(plain, usedOn(ledger, day * DAY_MS, 'feature')) : plain
    const isFull = sizeOf(rows) + sizeOf(more) > (options.isDetailed ? USAGE_HOURLY_ROWS : USAGE_ROWS_MAX)
    if (isFull && rows.length > 0) break
    rows.push(...more)
  }
  return { rows, nextDay: day }
}

/** A feature counts as a row, so that the request stays within its size. */
function sizeOf(rows: readonly UsageDay[]): number {
  return rows.reduce((size, { features = {} }) => size + 1 + Object.keys(features).length, 0)
}

/** The rows of a day with their most used features. A day with too many goes without. */
function withFeatures(rows: UsageDay[], used: UsageRows): UsageDay[] {
  const most = used.toSorted((a, b) => b.unitMs - a.unitMs)
  const detailed = rows.map((row) => {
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

function dayOf(
  ledger: Pick<Ledger, 'query' | 'hourlyUse'>,
  fromMs: number,
  { isDetailed }: ReportOptions,
): UsageDay[] {
  const used = usedOn(ledger, fromMs, 'product')
  const day = new Date(fromMs).toISOString().slice(0, 10)
  const hasDetails = isDetailed && used.length <= USAGE_HOURLY_ROWS
  const byProduct = hasDetails ? ledger.hourlyUse(fromMs) : undefined
  return used.map(
    ({ key, unitMs, checkouts, peak, refusedUsers: denied = 0, refusedUsersByCause: causes }) => {
      const row = { day, product: Number(key), unitMs, checkouts, peak, denied }
      const hours = byProduct?.get(row.product)
      return { ...row, ...(hasDetails && causes && { causes }), ...(hours && { hours }) }
    },
  )
}

/** The use of one day: all pages. */
function usedOn(ledger: Pick<Ledger, 'query'>, fromMs: number, by: 'product' | 'feature'): UsageRows {
  const rows: UsageRows[number][] = []
  let after: string | undefined
  do {
    const page = { limit: limits.pageMax, ...(after !== undefined && { after }) }
    const answer = ledger.query({
      op: 'license.usage',
      fromMs,
      toMs: fromMs + DAY_MS,
      by,
      ...page,
    })
    if (!answer.ok) throw new Error(`a read of the ledger was refused: ${answer.cause}`)
    const { rows: more, next } = answer.value as ResultOf<'license.usage'>
    rows.push(...more)
    after = next
  } while (after !== undefined)
  // A refused feature that no product stands for has the number 0.
  return rows.filter(({ key }) => key !== '0')
}
