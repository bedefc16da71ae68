import { dayOf } from '@tranca/license-key'
import { isReminderDue, warningDue } from '@tranca/vendor'
import { contractWarningDue, remedyFor } from '@tranca/vendor/internal'
import { endingContracts } from '../contracts/ends.ts'
import { currentEula } from '../contracts/eula.ts'
import { daysUntil } from '../installations/state.ts'
import { UNKNOWN, unknownKeyReminder } from '../installations/unknown-keys.ts'
import { tell } from '../mail/tell.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import { announce } from './hooks.ts'

/** Writes to the people of each installation whose authorization or contract ends soon: each letter once. */
export async function warnOfEnds(service: Service): Promise<void> {
  await remindOfNewerKeys(service)
  await warnOfContracts(service)
  const { store, now } = service
  const rows = await store.db
    .selectFrom('installations')
    .innerJoin('contracts', 'contracts.id', 'installations.contract')
    .select(['installations.id', 'installations.validUntil', 'warned', 'utcOffsetMinutes'])
    .select('contracts.validUntil as contractUntil')
    .where('state', 'in', ['bound', 'duplicate'])
    .where('revoked', 'is', null)
    .where('installations.validUntil', '<=', new Date(now() + 17 * 86_400_000).toISOString().slice(0, 10))
    .execute()
  for (const { id, validUntil, warned, utcOffsetMinutes, contractUntil } of rows) {
    if (validUntil === null) continue
    const days = Math.max(0, daysUntil(validUntil, utcOffsetMinutes, now()))
    const reached = warningDue(days)
    const mark = `${validUntil} ${reached}`
    if (reached === undefined || warned === mark) continue
    await store.change(async (tx) => {
      const { numUpdatedRows } = await tx
        .updateTable('installations')
        .set({ warned: mark })
        .where('id', '=', id)
        .where('warned', '=', warned)
        .executeTakeFirst()
      if (numUpdatedRows === 0n) return
      const row = await tx
        .selectFrom('installations')
        .selectAll()
        .where('id', '=', id)
        .executeTakeFirstOrThrow()
      const last = row.lastRefreshMs === null ? '-' : new Date(row.lastRefreshMs).toISOString()
      const about = { installation: id, alias: row.alias, until: validUntil, days: String(days), last }
      const remedy = remedyFor(validUntil, contractUntil)
      if (remedy === 'refresh') await tell(service, tx, row.customer, days === 0 ? 'ended' : 'ending', about)
      if (remedy === 'renewContract') {
        const left = daysUntil(contractUntil, utcOffsetMinutes, now())
        await tellOfContract(service, tx, { ...row, until: contractUntil, days: left })
      }
      await announce(service, tx, days === 0 ? 'ended' : 'ending', {
        installation: id,
        until: validUntil,
        days,
      })
    })
  }
}

async function warnOfContracts(service: Service): Promise<void> {
  for (const end of await endingContracts(service)) {
    const mark = `${end.until} ${contractWarningDue(end.days)}`
    await service.store.change(async (tx) => {
      const isNew = await tx
        .insertInto('contractWarnings')
        .values({ contract: end.contract, mark })
        .onConflict((conflict) =>
          conflict.column('contract').doUpdateSet({ mark }).where('contractWarnings.mark', '!=', mark),
        )
        .returning('contract')
        .executeTakeFirst()
      if (isNew) await tellOfContract(service, tx, end)
    })
  }
}

function tellOfContract(
  service: Service,
  tx: Tx,
  { customer, contract, until, days }: { customer: string; contract: string; until: string; days: number },
): Promise<void> {
  const template = days > 0 ? 'contractEnding' : 'contractEnded'
  return tell(service, tx, customer, template, { contract, until })
}

/** Reminds customers to install the newer key, if the key that their cluster has reported ends soon or may end soon. */
async function remindOfNewerKeys(service: Service): Promise<void> {
  const { store, now } = service
  const rows = await store.db
    .selectFrom('installations')
    .innerJoin('contracts', 'contracts.id', 'installations.contract')
    .leftJoin('authorizations as reported', (join) =>
      join
        .onRef('reported.installation', '=', 'installations.id')
        .onRef('reported.serial', '=', 'installations.installed')
        .on('reported.reason', '!=', UNKNOWN),
    )
    .leftJoin('authorizations as assumed', (join) =>
      join
        .onRef('assumed.installation', '=', 'installations.id')
        .onRef('assumed.serial', '=', 'installations.inUse'),
    )
    .select([
      'installations.id',
      'installations.customer',
      'alias',
      'utcOffsetMinutes',
      'reminded',
      'binding',
    ])
    .select(['reported.validUntil as until', 'installations.validUntil as newest', 'assumed.issuedMs'])
    .where('state', 'in', ['bound', 'duplicate'])
    .where('revoked', 'is', null)
    .where(({ and, eb, or, ref }) =>
      or([
        and([
          eb('reported.validUntil', '!=', ref('reminded')),
          eb('reported.validUntil', '<', ref('installations.validUntil')),
        ]),
        // The store does not have the reported key, as after a restore, and a newer key counts as installed.
        and([eb('reported.serial', 'is', null), eb('installed', '>', 0), eb('inUse', '>', ref('installed'))]),
      ]),
    )
    .execute()
  for (const { id, customer, alias, utcOffsetMinutes, reminded, binding, until, newest, issuedMs } of rows) {
    if (newest === null) continue
    const left = (day: string) => daysUntil(day, utcOffsetMinutes, now())
    if (until !== null && !isReminderDue({ reported: left(until), assumed: left(newest) })) continue
    const key = {
      daysLeft: left(newest),
      ageMs: now() - (issuedMs ?? 0),
      isCarried: binding?.isCarried === true,
    }
    const mark = until ?? unknownKeyReminder(key, reminded, dayOf(now(), utcOffsetMinutes))
    if (mark === undefined) continue
    await store.change(async (tx) => {
      const { numUpdatedRows } = await tx
        .updateTable('installations')
        .set({ reminded: mark })
        .where('id', '=', id)
        .where('reminded', '!=', mark)
        .executeTakeFirst()
      if (numUpdatedRows === 0n) return
      const about = { installation: id, alias, newest }
      if (until === null) await tell(service, tx, customer, 'unconfirmedUnknownEnd', about)
      else await tell(service, tx, customer, 'unconfirmed', { ...about, until })
    })
  }
}

const DAY_MS = 86_400_000
const SILENT_DAYS = 30

/** Writes to customers whose terms ask for the usage log, and whose cluster has sent none for 30 days. Nothing is blocked. */
export async function warnOfSilence(service: Service): Promise<void> {
  const { store, now } = service
  const eula = await currentEula(store.db, now())
  if (eula?.needsUsage !== true) return
  const sinceMs = now() - SILENT_DAYS * DAY_MS
  const day = new Date(sinceMs).toISOString().slice(0, 10)
  const silent = await store.db
    .selectFrom('installations')
    .innerJoin('acceptances', 'acceptances.customer', 'installations.customer')
    .select(['installations.id', 'alias', 'installations.customer'])
    .where('acceptances.eula', '=', eula.id)
    .where('acceptances.accepted', '=', true)
    .where('acceptances.atMs', '<', sinceMs)
    .where('state', '=', 'bound')
    .where('createdMs', '<', sinceMs)
    .where('lastRefreshMs', '>', sinceMs)
    .where(({ not, exists, selectFrom }) =>
      not(
        exists(
          selectFrom('usage')
            .select('day')
            .whereRef('installation', '=', 'installations.id')
            .where('day', '>=', day),
        ),
      ),
    )
    .execute()
  const earlierMails = await store.db
    .selectFrom('mails')
    .select('data')
    .where('template', '=', 'silentUsage')
    .where('atMs', '>', sinceMs)
    .execute()
  const known = new Set(earlierMails.map(({ data }) => data.installation))
  for (const { id, alias, customer } of silent) {
    if (known.has(id)) continue
    await store.change((tx) => tell(service, tx, customer, 'silentUsage', { installation: id, alias }))
  }
}
