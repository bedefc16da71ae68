import { loggerOf } from '@tranca/http/log'
import { addDays, CONTINGENCY_DAYS, dayOf } from '@tranca/license-key'
import { likelyKey, warningDue } from '@tranca/vendor'
import { sharedContract } from '../contracts/shares.ts'
import type { Service } from '../service.ts'
import { type Db, json, type Tx } from '../store/store.ts'
import { lockInstallation } from './authorize.ts'

/**
 * A store that was restored from a backup lacks the keys that were issued later. The signing process remembers their
 * serials and all emergency keys, but not their units. So the store gets one row for an installation's unknown keys,
 * with the units that it had or should have. That row is removed when the cluster reports a later key.
 */

/** The `reason` of the row that stands for an installation's unknown keys. */
export const UNKNOWN = 'unknown'
/** How many installations the signing process is asked about at a time. */
const CHUNK = 100
/** The time within which a cluster that is online reports its newest key. */
const REPORT_MS = 2 * 86_400_000

/** Compares all installations with the signing process. @returns how many have unknown keys */
export async function findUnknownKeys(service: Service): Promise<number> {
  const { store, signer } = service
  const rows = await store.db
    .selectFrom('installations')
    .select(['id', 'serial'])
    .where('state', '!=', 'released')
    .orderBy('id')
    .execute()
  const nowMs = service.now()
  let found = 0
  for (let at = 0; at < rows.length; at += CHUNK) {
    const chunk = rows.slice(at, at + CHUNK)
    const marks = await Promise.all(chunk.map(({ id }) => signer.ask('marks', { installation: id })))
    for (const [place, { id, serial }] of chunk.entries()) {
      if (marks[place]!.serial <= serial) continue
      if (await store.change((tx) => learn(service, tx, id, nowMs))) found += 1
    }
  }
  if (found > 0) {
    loggerOf(service.log).warn(
      { installations: found },
      `the store does not have the last keys of ${found} installations: the page Today of the desk says more`,
    )
  }
  return found
}

/**
 * Returns a function that runs `findUnknownKeys` until it has succeeded once, because the signing process may start
 * later.
 */
export function findUnknownKeysOnce(service: Service): () => Promise<void> {
  let isDone = false
  return async () => {
    if (isDone) return
    await findUnknownKeys(service)
    isDone = true
  }
}

/**
 * Copies into the store what the signing process knows of an installation's keys.
 *
 * @returns whether there are keys with unknown units
 */
async function learn(service: Service, tx: Tx, id: string, issuedMs: number): Promise<boolean> {
  const { installation, contract } = (await lockInstallation(tx, id))!
  // The signing process is asked again, because the cluster may have refreshed meanwhile.
  const { serial, emergencies, raised } = await service.signer.ask('marks', { installation: id })
  if (serial <= installation.serial) return false
  for (const emergency of emergencies) {
    await tx
      .insertInto('emergencies')
      .values({ installation: id, ...emergency, issuedBy: 'service', reason: '–', byPhone: false })
      .onConflict((conflict) => conflict.columns(['installation', 'day']).doNothing())
      .execute()
  }
  await tx
    .updateTable('installations')
    .set({ serial, raised: json(raised.map(({ day }) => day)) })
    .where('id', '=', id)
    .execute()
  const newEmergencies = emergencies.filter((one) => one.serial > installation.serial)
  if (newEmergencies.length === serial - installation.serial) return false
  const today = dayOf(issuedMs, contract.utcOffsetMinutes)
  const {
    units,
    development,
    counted,
    extraUnits = {},
  } = likelyKey(await sharedContract(tx, contract, issuedMs), id)
  await tx
    .insertInto('authorizations')
    .values({
      installation: id,
      serial,
      validFrom: today,
      // The key's real end is unknown, but no key lasts longer than its contract.
      validUntil: contract.validUntil,
      issuedMs,
      reason: UNKNOWN,
      units: json(units),
      development: json(development),
      extraUnits: json(extraUnits),
      counted,
    })
    .execute()
  return true
}

export interface UnknownKeys {
  readonly installation: string
  readonly alias: string
  readonly customer: string
  /** When the service noticed the unknown keys. */
  readonly issuedMs: number
}

export function installationsWithUnknownKeys(db: Db, nowMs: number): Promise<readonly UnknownKeys[]> {
  return db
    .selectFrom('authorizations')
    .innerJoin('installations', 'installations.id', 'authorizations.installation')
    .innerJoin('customers', 'customers.id', 'installations.customer')
    .select(['installation', 'alias', 'customers.name as customer', 'issuedMs'])
    .where('reason', '=', UNKNOWN)
    .where('authorizations.validUntil', '>=', dayOf(nowMs, 0))
    .whereRef('authorizations.serial', '>=', 'installations.installed')
    .where('state', '!=', 'released')
    .orderBy('installation')
    .execute()
}

/** Whether a key that the store does not have may still be valid. */
export async function hasUnknownKey(db: Db, installation: string, today: string): Promise<boolean> {
  const row = await db
    .selectFrom('authorizations')
    .select('serial')
    .where('installation', '=', installation)
    .where('reason', '=', UNKNOWN)
    .where('validUntil', '>=', today)
    .executeTakeFirst()
  return row !== undefined
}

/**
 * Decides whether to ask a customer to check that the newest key is installed, while the cluster's last reported key is an unknown
 * one. An unknown key may end on any day, so the reminder repeats every 15 days until the newest key gets its own warnings.
 *
 * @param reminded the last day that the previous reminder covers; empty if there was none
 * @returns the last day that the new reminder covers, or undefined if no reminder is due
 */
export function unknownKeyReminder(
  newest: { readonly daysLeft: number; readonly ageMs: number; readonly isCarried: boolean },
  reminded: string,
  today: string,
): string | undefined {
  const mayStillReport = !newest.isCarried && newest.ageMs < REPORT_MS
  if (mayStillReport || reminded >= today || warningDue(newest.daysLeft) !== undefined) return undefined
  return addDays(today, CONTINGENCY_DAYS - 1)
}
