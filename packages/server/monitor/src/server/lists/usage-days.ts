import type { ResultOf } from '@tranca/client'
import { sendsUsage, USAGE_DAYS_SENT_MAX } from '@tranca/license-key'
import type { Listing } from '@tranca/web/server'
import type { Usage } from '../readings.ts'
import { unitHoursOf } from './usage.ts'

const dayMs = 24 * 3_600_000

/**
 * What the vendor knows of a day: `today` is not over, `off` is not sent because of the configuration or the terms, and `notSent` never
 * will be: it was over before the cluster began to send, or has waited for too long.
 */
export type Sending = 'today' | 'transmitted' | 'pending' | 'refused' | 'off' | 'notSent'

/** The use of one day (UTC), as the vendor counts days. */
export interface UsageDay {
  /** The day as YYYY-MM-DD. */
  readonly day: string
  readonly unitHours: number
  readonly peak: number
  readonly checkouts: number
  readonly denied: number
  readonly state: Sending
}

export const usageDays: Listing<UsageDay> = {
  key: ({ day }) => day,
  sort: '-day',
  columns: {
    day: { of: ({ day }) => day },
    state: { of: ({ state }) => state, match: 'whole' },
    peak: { of: ({ peak }) => peak },
    unitHours: { of: ({ unitHours }) => unitHours },
    checkouts: { of: ({ checkouts }) => checkouts },
    denied: { of: ({ denied }) => denied },
  },
}

/** What the cluster knows about its reports to the vendor. */
export type Reports = Pick<
  ResultOf<'license.validity'>,
  'calendarMs' | 'validatedMs' | 'sentDay' | 'failure' | 'usageTerms'
> & {
  /** Whether the configuration permits usage reports. If undefined, the terms of use decide. */
  readonly sendsUsage: boolean | undefined
}

/**
 * Sums up the use of each day.
 *
 * @param hours the use of whole days (UTC), by hour
 */
export function usageDaysOf(hours: readonly Usage[], reports: Reports): readonly UsageDay[] {
  const days = Map.groupBy(hours, (hour) => hour.key.slice(0, 10))
  return [...days].map(([day, rows]) => {
    const sum = (of: (row: Usage) => number) => rows.reduce((total, row) => total + of(row), 0)
    return {
      day,
      unitHours: unitHoursOf({ unitMs: sum(({ unitMs }) => unitMs) }),
      peak: Math.max(...rows.map(({ peak }) => peak)),
      checkouts: sum(({ checkouts }) => checkouts),
      denied: sum(({ denied }) => denied),
      state: sendingOf(Date.parse(day) / dayMs, reports),
    }
  })
}

/**
 * Returns whether the vendor has the usage of a day.
 *
 * @param day the number of days since 1970
 */
function sendingOf(day: number, reports: Reports): Sending {
  const { calendarMs, validatedMs, sentDay, failure } = reports
  if (sentDay !== undefined && day < sentDay) return 'transmitted'
  if (!sendsUsage(reports.sendsUsage, reports)) return 'off'
  // A cluster without a license key has no calendar, and sends no reports.
  if (calendarMs === 0) return 'notSent'
  const today = Math.floor(calendarMs / dayMs)
  if (day >= today) return 'today'
  // The first report begins with the day of the last validation.
  const first = Math.max(sentDay ?? Math.floor(validatedMs / dayMs), today - USAGE_DAYS_SENT_MAX)
  if (day < first) return 'notSent'
  return failure?.cause === 'refused' ? 'refused' : 'pending'
}
