import { addDays, dayOf } from '@tranca/license-key'
import { CONTRACT_WARN_DAYS } from '@tranca/vendor/internal'
import { daysUntil } from '../installations/state.ts'
import type { Service } from '../service.ts'

/** For how many days after its end a contract is still listed as having ended. */
const ENDED_DAYS = 60

/** The contracts that end soon or have just ended, and on which a cluster depends; the earliest first. */
export async function endingContracts({ store, now }: Service, customer?: string) {
  const nowMs = now()
  const today = dayOf(nowMs, 0)
  const rows = await store.db
    .selectFrom('contracts')
    .innerJoin('customers', 'customers.id', 'contracts.customer')
    .select(['contracts.id as contract', 'validUntil as until', 'utcOffsetMinutes', 'contracts.salesman'])
    .select(['customer', 'customers.name as customerName'])
    .where('validUntil', '>=', addDays(today, -ENDED_DAYS))
    .where('validUntil', '<=', addDays(today, CONTRACT_WARN_DAYS + 1))
    .where('contracts.id', 'in', (e) =>
      e
        .selectFrom('installations')
        .select('contract')
        .where('state', 'in', ['bound', 'duplicate'])
        .where('revoked', 'is', null),
    )
    .$if(customer !== undefined, (query) => query.where('customer', '=', customer!))
    .orderBy('validUntil')
    .orderBy('contracts.id')
    .execute()
  return rows
    .map((row) => ({ ...row, days: daysUntil(row.until, row.utcOffsetMinutes, nowMs) }))
    .filter(({ days }) => days <= CONTRACT_WARN_DAYS)
}
