import { addMonths, type Day, dayOf } from '@tranca/license-key'
import { EMERGENCY_RAISES_MAX, EMERGENCY_WINDOW_MONTHS } from '@tranca/vendor/internal'
import { type Db, json, type Tx } from '../store/store.ts'
import type { InstallationRow } from './state.ts'

// The quota of emergency keys belongs to an installation, so it continues when the installation gets another id.

/** The days on which an id got an emergency key, and those on which the desk allowed it one more. */
export interface QuotaUse {
  readonly days: readonly Day[]
  readonly raised: readonly Day[]
}

/** Records that the installation `id` continues the installations `earlier`, whose ids were given up. */
export async function keepFormerIds(
  tx: Tx,
  id: string,
  earlier: readonly Pick<InstallationRow, 'id' | 'formerIds'>[],
  nowMs: number,
): Promise<void> {
  if (earlier.length === 0) return
  const own = await tx
    .selectFrom('installations')
    .select('formerIds')
    .where('id', '=', id)
    .executeTakeFirstOrThrow()
  // Former ids without a recent key are dropped, because they count nothing against the quota.
  const sinceMs = Date.parse(addMonths(dayOf(nowMs, 0), -EMERGENCY_WINDOW_MONTHS - 1))
  const counting = await tx
    .selectFrom('installations')
    .select('id')
    .where('id', 'in', [...own.formerIds, ...earlier.flatMap((one) => [one.id, ...one.formerIds])])
    .where('serial', '>', 0)
    .where('releasedMs', '>', sinceMs)
    .execute()
  const formerIds = json(counting.map((one) => one.id))
  await tx.updateTable('installations').set({ formerIds }).where('id', '=', id).execute()
}

/** Returns the stored use of the emergency quota, for the given ids or else for all. */
export async function storedUse(db: Db, ids?: readonly string[]): Promise<ReadonlyMap<string, QuotaUse>> {
  const rows = await db
    .selectFrom('installations')
    .leftJoin('emergencies', 'emergencies.installation', 'installations.id')
    .select(['id', 'raised', 'day'])
    .$if(ids !== undefined, (query) => query.where('id', 'in', ids!))
    .execute()
  const uses = new Map<string, QuotaUse>()
  for (const { id, raised, day } of rows) {
    uses.set(id, { raised, days: [...(uses.get(id)?.days ?? []), ...(day === null ? [] : [day])] })
  }
  return uses
}

/**
 * Adds the quota use of an installation's former ids to its own. A former id's raise counts only to cover a former id's
 * key, because the signing process allows each id only its own raises.
 */
export function joinedUse(own: QuotaUse, former: readonly QuotaUse[], today: Day): QuotaUse {
  const counts = (day: Day) => today < addMonths(day, EMERGENCY_WINDOW_MONTHS)
  const days = new Set(
    former.flatMap((one) => one.days).filter((day) => counts(day) && !own.days.includes(day)),
  )
  const raised = former.flatMap((one) => one.raised).filter(counts)
  const kept = Math.min(days.size, Math.max(0, EMERGENCY_RAISES_MAX - own.raised.filter(counts).length))
  return { days: [...own.days, ...days], raised: [...own.raised, ...raised.toSorted().slice(0, kept)] }
}
