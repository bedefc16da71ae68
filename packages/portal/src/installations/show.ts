import { dayOf } from '@tranca/license-key'
import { type Chain, markOfBranch } from '@tranca/license-key/activation'
import { type EmergencyQuota, emergencyQuota } from '@tranca/vendor'
import type { DeskInstallation, HeldUnits, Installation, Rival } from '../api/index.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { heldBy } from '../contracts/held.ts'
import { sharesByInstallation } from '../contracts/shares.ts'
import type { Db } from '../store/store.ts'
import { joinedUse, storedUse } from './former-ids.ts'
import { heldUnits } from './losses.ts'
import { type InstallationRow, stateOf } from './state.ts'

export type Shown = DeskInstallation

/** Installations as the pages show them; without a filter: all. */
export async function showInstallations(
  db: Db,
  nowMs: number,
  of: { readonly customer?: string; readonly installation?: string } = {},
): Promise<readonly Shown[]> {
  let query = db
    .selectFrom('installations')
    .innerJoin('contracts', 'contracts.id', 'installations.contract')
    .innerJoin('customers', 'customers.id', 'installations.customer')
    .selectAll('installations')
    .select(['contracts.utcOffsetMinutes as utcOffsetMinutes', 'customers.name as customerName'])
    .select('contracts.validUntil as contractUntil')
    .orderBy('installations.createdMs')
    .orderBy('installations.place')
  if (of.customer !== undefined) query = query.where('installations.customer', '=', of.customer)
  if (of.installation !== undefined) query = query.where('installations.id', '=', of.installation)
  const rows = await query.execute()
  const ids = rows.map(({ id }) => id)
  if (ids.length === 0) return []
  const isOne = of.customer !== undefined || of.installation !== undefined
  const uses = await storedUse(
    db,
    isOne ? [...ids, ...rows.flatMap(({ formerIds }) => formerIds)] : undefined,
  )
  const shares = await sharesByInstallation(db, isOne ? rows.map(({ contract }) => contract) : undefined)
  const quotaOf = ({ id, formerIds }: InstallationRow, today: string) => {
    const former = formerIds.flatMap((one) => uses.get(one) ?? [])
    const { days, raised } = joinedUse(uses.get(id) ?? { days: [], raised: [] }, former, today)
    return emergencyQuota(days, today, raised)
  }
  const held = await heldAfterAll(db, rows, nowMs)
  const names = new Map((await catalogOf(db)).products.map(({ id, name }) => [id, name]))
  const nameOf = (product: number) => names.get(product) ?? String(product)
  return rows.map(({ customerName, utcOffsetMinutes, contractUntil, ...row }) => ({
    ...shown(row, utcOffsetMinutes, nowMs),
    ...(row.binding?.lent && {
      lent: row.binding.lent.map((one) => ({ ...one, name: nameOf(one.product) })),
    }),
    ...(held.has(row.id) && { held: held.get(row.id)! }),
    customer: row.customer,
    customerName,
    clones: row.clones.length,
    utcOffsetMinutes,
    contractUntil,
    products: [...(shares.get(row.id) ?? [])].flatMap(([product, units]) =>
      units > 0 ? [{ product, name: nameOf(product), units }] : [],
    ),
    units: [...(shares.get(row.id)?.values() ?? [])].reduce((sum, units) => sum + units, 0),
    emergency: shownQuota(quotaOf(row, dayOf(nowMs, utcOffsetMinutes))),
  }))
}

/** Returns the units that the clusters of given-up ids still hold. Only those few need more than one query. */
async function heldAfterAll(
  db: Db,
  rows: readonly (InstallationRow & { readonly utcOffsetMinutes: number })[],
  nowMs: number,
): Promise<ReadonlyMap<string, HeldUnits>> {
  const held = new Map<string, HeldUnits>()
  const gone = rows.filter(({ state, freed }) => state === 'released' && freed === '')
  if (gone.length === 0) return held
  const authorized = await db
    .selectFrom('authorizations')
    .select('installation')
    .distinct()
    .where(
      'installation',
      'in',
      gone.map(({ id }) => id),
    )
    .execute()
  const ids = new Set(authorized.map(({ installation }) => installation))
  for (const { id, contract, utcOffsetMinutes } of gone) {
    if (!ids.has(id)) continue
    const found = heldUnits((await heldBy(db, contract, dayOf(nowMs, utcOffsetMinutes))).get(id))
    if (found !== undefined) held.set(id, found)
  }
  return held
}

export function shownQuota({ used, left, nextDay }: EmergencyQuota): Installation['emergency'] {
  return { used, left, ...(nextDay !== undefined && { next: nextDay }) }
}

function shown(
  row: InstallationRow,
  utcOffsetMinutes: number,
  nowMs: number,
): Omit<
  Installation,
  | 'units'
  | 'products'
  | 'contractUntil'
  | 'emergency'
  | 'customer'
  | 'customerName'
  | 'clones'
  | 'utcOffsetMinutes'
> {
  const { binding, refusal, validUntil, lastRefreshMs, revoked, heardMs } = row
  return {
    id: row.id,
    alias: row.alias,
    type: row.type,
    contract: row.contract,
    state: stateOf(row, utcOffsetMinutes, nowMs),
    ...(binding && { cluster: binding.cluster, version: binding.version }),
    ...(lastRefreshMs !== null && { lastRefreshMs }),
    ...(refusal && { lastRefusal: { atMs: refusal.atMs, type: refusal.type } }),
    ...(validUntil !== null && { validUntil, serial: row.inUse || row.serial }),
    ...(binding?.missedSinceMs !== undefined && { missedSinceMs: binding.missedSinceMs }),
    ...(revoked && { revoked }),
    ...(heardMs !== null && { heardMs }),
    ...(binding && row.state === 'duplicate' && { rivals: rivalsOf(binding.chain) }),
  }
}

function rivalsOf({ head, left }: Chain): readonly Rival[] {
  return [...left, head].map((branch) => ({
    rival: branch.nonceHash,
    cluster: branch.cluster,
    mark: markOfBranch(branch),
    lastContactMs: Date.parse(branch.attemptAt ?? branch.at),
  }))
}
