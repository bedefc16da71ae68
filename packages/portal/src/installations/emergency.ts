import { addMonths, dayOf, formatKeyFile, type KeyFile } from '@tranca/license-key'
import { withSuccessions } from '@tranca/license-key/internal'
import { nextEmergency } from '@tranca/vendor'
import { EMERGENCY_RAISES_MAX, EMERGENCY_WINDOW_MONTHS } from '@tranca/vendor/internal'
import type { EmergencyQuota, KeyDownload } from '../api/index.ts'
import { record } from '../audit.ts'
import { tell } from '../mail/tell.ts'
import { refusal } from '../refusals.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import { lockInstallation } from './authorize.ts'
import { joinedUse, type QuotaUse, storedUse } from './former-ids.ts'
import { shownQuota } from './show.ts'
import { signerOf } from './signers.ts'
import type { InstallationRow } from './state.ts'

export interface EmergencyWish {
  readonly installation: string
  readonly by: string
  readonly reason: string
  /** How the desk recognized the caller. */
  readonly proof?: string
  /** True if a supervisor asks. Only a supervisor gets a new emergency key after the end of the contract. */
  readonly isSupervisor?: boolean
  /** The vendor's keys that the cluster names in its request. */
  readonly trustedKeys?: readonly string[] | undefined
}

export interface EmergencyGiven {
  readonly key: KeyFile
  readonly day: string
  readonly number: number
  readonly quota: EmergencyQuota
}

/** The key as a file for the pages. */
export function emergencyFile({
  key,
  day,
  number,
  quota,
}: EmergencyGiven): KeyDownload & Pick<EmergencyGiven, 'quota'> {
  return {
    fileName: `${key.body.installationId}-${day}.key.json`,
    text: formatKeyFile(key),
    day,
    number,
    quota,
  }
}

/**
 * The emergency key of today. Asking again on the same day gives the same key, and costs nothing. The signing process has its
 * own count of the quota, so a restored store gives no extra keys.
 *
 * @throws HttpError `emergencyExceeded`, `ended`, `revoked`, `wrongState`, `signingUnavailable`
 */
export async function emergencyKey(
  service: Service,
  { installation: id, by, reason, proof, trustedKeys, isSupervisor = false }: EmergencyWish,
): Promise<EmergencyGiven> {
  return service.store.change(async (tx) => {
    const found = await lockInstallation(tx, id)
    if (found === undefined) throw refusal('unknown', `there is no installation '${id}'`, { value: id })
    const { installation, contract } = found
    if (installation.revoked !== null) {
      throw refusal('revoked', `${id} is revoked: ${installation.revoked.reason}`, { value: id })
    }
    if (installation.state === 'released' || installation.serial === 0) {
      const value = installation.state === 'released' ? 'released' : 'created'
      throw refusal('wrongState', `${id} has no authorization`, {
        field: 'installation',
        value,
        expected: 'active',
      })
    }
    const { utcOffsetMinutes } = contract
    const mark = await service.signer.ask('marks', { installation: id })
    const { serial: signed, emergencies: marked } = mark
    // Both records are merged: the store has the keys of earlier signing processes, and the signing process has those
    // that a restored store lost.
    const stored = await tx
      .selectFrom('emergencies')
      .select(['day', 'serial', 'number'])
      .where('installation', '=', id)
      .execute()
    const emergencies = [...marked, ...stored.filter(({ day }) => !marked.some((one) => one.day === day))]
    const nowMs = service.now()
    const today = dayOf(nowMs, utcOffsetMinutes)
    const own = { days: daysOf(emergencies), raised: daysOf(mark.raised) }
    const { days: formerDays, raised } = joinedUse(own, await formerUse(service, tx, installation), today)
    const signedUntilNow = { serial: Math.max(signed, installation.serial), emergencies, raised, formerDays }
    const { body, repeated, quota } = nextEmergency(
      { installationId: id, utcOffsetMinutes, ...signedUntilNow },
      nowMs,
    )
    if (contract.validUntil < today && !repeated && !isSupervisor) {
      const message = `contract ${contract.id} ended on ${contract.validUntil}: only a supervisor gives an emergency key`
      throw refusal('ended', message, {
        field: 'contract',
        value: contract.validUntil,
        expected: 'supervisor',
      })
    }
    if (body === undefined) {
      const { used, nextDay: next } = quota
      throw refusal('emergencyExceeded', `${id} had ${used} emergency keys in three months`, { next, used })
    }
    const { keyId, successions } = await signerOf(service, tx, id, trustedKeys)
    const key = withSuccessions(await service.signer.ask('key', { body, keyId }), successions)
    const { serial, number } = body
    await tx
      .insertInto('emergencies')
      .values({
        installation: id,
        day: today,
        serial,
        number,
        issuedBy: by,
        reason,
        byPhone: proof !== undefined,
      })
      .onConflict((conflict) => conflict.columns(['installation', 'day']).doNothing())
      .execute()
    if (!repeated) {
      await tx.updateTable('installations').set({ serial }).where('id', '=', id).execute()
      const { customer, alias } = installation
      await record(
        tx,
        { by, action: 'emergency', customer, target: id, detail: { day: today, number, reason, proof } },
        service.now(),
      )
      await announce(service, tx, 'emergency', { installation: id, day: today, number })
      await tell(service, tx, customer, 'emergency', {
        installation: id,
        alias,
        day: today,
        by,
        reason,
        number: String(number),
      })
    }
    return { key, day: today, number, quota: shownQuota(quota) }
  })
}

const daysOf = (all: readonly { readonly day: string }[]): readonly string[] => all.map(({ day }) => day)

/** What the store and the signing process together know of the quota of an installation's former ids. */
async function formerUse(
  { signer }: Service,
  tx: Tx,
  { formerIds }: InstallationRow,
): Promise<readonly QuotaUse[]> {
  if (formerIds.length === 0) return []
  return Promise.all(
    [...(await storedUse(tx, formerIds))].map(async ([installation, { days }]) => {
      const { emergencies, raised } = await signer.ask('marks', { installation })
      return { days: [...days, ...daysOf(emergencies)], raised: daysOf(raised) }
    }),
  )
}

/**
 * Allows an installation one emergency key more than its quota for three months. The signing process has its own count
 * of the quota, and is told too.
 *
 * @throws HttpError `raisedTooOften`, `signingUnavailable`
 */
export async function raiseQuota(
  service: Service,
  tx: Tx,
  installation: InstallationRow,
  wish: Pick<EmergencyWish, 'by' | 'reason'>,
): Promise<void> {
  const { id } = installation
  const today = dayOf(service.now(), 0)
  const { length: count } = [installation, ...(await formerUse(service, tx, installation))]
    .flatMap(({ raised }) => raised)
    .filter((day) => today < addMonths(day, EMERGENCY_WINDOW_MONTHS))
  if (count >= EMERGENCY_RAISES_MAX) {
    throw refusal('raisedTooOften', `the quota of ${id} was raised ${count} times in three months`)
  }
  const { raised } = await service.signer.ask('raise', { installation: id, ...wish })
  await tx
    .updateTable('installations')
    .set({ raised: json(daysOf(raised)) })
    .where('id', '=', id)
    .execute()
}
