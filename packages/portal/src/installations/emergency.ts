import { formatKeyFile, type KeyFile } from '@tranca/license-key'
import { withSuccessions } from '@tranca/license-key/internal'
import { nextEmergency } from '@tranca/vendor'
import type { EmergencyQuota, KeyDownload } from '../api/index.ts'
import { record } from '../audit.ts'
import { tell } from '../mail/tell.ts'
import { refusal } from '../refusals.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import { lockInstallation } from './authorize.ts'
import { shownQuota } from './show.ts'
import { signerOf } from './signers.ts'

export interface EmergencyWish {
  readonly installation: string
  readonly by: string
  readonly reason: string
  /** How the desk recognized the caller. */
  readonly proof?: string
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
 * The emergency key of today. Asking again on the same day gives the same key, and costs nothing. The signing process keeps
 * count, too, so a store that was restored gives no more keys.
 *
 * @throws HttpError `emergencyExceeded`, `revoked`, `wrongState`, `signingUnavailable`
 */
export async function emergencyKey(
  service: Service,
  { installation: id, by, reason, proof, trustedKeys }: EmergencyWish,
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
    const raised = mark.raised.map(({ day }) => day)
    // The store has those that another signing process gave; the signing process has those that a restored store lost.
    const stored = await tx
      .selectFrom('emergencies')
      .select(['day', 'serial', 'number'])
      .where('installation', '=', id)
      .execute()
    const emergencies = [...marked, ...stored.filter(({ day }) => !marked.some((one) => one.day === day))]
    const signedUntilNow = { serial: Math.max(signed, installation.serial), emergencies, raised }
    const { body, repeated, quota } = nextEmergency(
      { installationId: id, utcOffsetMinutes, ...signedUntilNow },
      service.now(),
    )
    if (body === undefined) {
      const { used, nextDay: next } = quota
      throw refusal('emergencyExceeded', `${id} had ${used} emergency keys in three months`, { next, used })
    }
    const { keyId, successions } = await signerOf(service, tx, id, trustedKeys)
    const key = withSuccessions(await service.signer.ask('key', { body, keyId }), successions)
    const { serial, number, day: today } = body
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

/**
 * One more key in these three months, for an installation that is in trouble. The signing process counts it, too.
 *
 * @throws HttpError `raisedTooOften`, `signingUnavailable`
 */
export async function raiseQuota(
  { signer }: Service,
  tx: Tx,
  wish: Pick<EmergencyWish, 'installation' | 'by' | 'reason'>,
): Promise<void> {
  const { raised } = await signer.ask('raise', wish)
  await tx
    .updateTable('installations')
    .set({ raised: json(raised.map(({ day }) => day)) })
    .where('id', '=', wish.installation)
    .execute()
}
