import type { Exchange } from '@tranca/http'
import { checkValidationRequest, dayOf, isProven, type ValidationRequest } from '@tranca/license-key'
import { withSuccessions } from '@tranca/license-key/internal'
import { judgeValidation } from '@tranca/vendor'
import { lockInstallation } from '../installations/authorize.ts'
import { signerOf } from '../installations/signers.ts'
import { hasUnknownKey } from '../installations/unknown-keys.ts'
import { refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import type { Found } from './outcome.ts'
import { keepUsage } from './usage.ts'

export const VALIDATION_PATH = '/validate'
const SIZE_MAX = 256 * 1024

/**
 * Answers the online validation of a cluster with a hardlock, as `tranca-vendor serve` does: 200 and a signed body, or 403 and
 * `{ error: { code, message } }`.
 */
export async function answerValidation(service: Service, exchange: Exchange): Promise<void> {
  if (exchange.method !== 'POST') throw refusal('unknown', 'expected POST')
  const request = checkValidationRequest(await exchange.json(SIZE_MAX), '')
  const { installationId, serial } = request
  const nowMs = service.now()
  const found = await service.store.change(async (tx) => {
    const one = await lockInstallation(tx, installationId)
    if (one === undefined || one.installation.revoked !== null || serial > one.installation.serial) return one
    const installed = Math.max(one.installation.installed, serial)
    // This request is unsigned, so it does not update an activated cluster, which reports its key in signed refreshes.
    await tx
      .updateTable('installations')
      .set({ lastRefreshMs: nowMs, installed })
      .where('id', '=', installationId)
      .where('binding', 'is', null)
      .execute()
    const { usage = [] } = request
    if (usage.length > 0 && (await isFromOwner(tx, request, one.installation.serial)))
      await keepUsage(service, tx, one.installation, usage)
    return one
  })
  const validated = judgeValidation(found && (await recordOf(service, found, serial)), request, nowMs)
  if (!validated.ok) return exchange.send(403, { error: { code: validated.code, message: validated.reason } })
  // The answer is signed with the key that signed the cluster's license, because the cluster accepts that one.
  const license = await service.store.db
    .selectFrom('authorizations')
    .select('keyId')
    .where('installation', '=', installationId)
    .where('serial', '=', serial)
    .executeTakeFirst()
  const named = license?.keyId ? [license.keyId] : undefined
  const { keyId, successions } = await signerOf(service, service.store.db, installationId, named)
  const answer = await service.signer.ask('validation', { body: validated.body, keyId })
  exchange.send(200, withSuccessions(answer, successions))
}

async function recordOf({ store, now }: Service, { installation, contract }: Found, serial: number) {
  const { id, state, validUntil, revoked } = installation
  const today = dayOf(now(), contract.utcOffsetMinutes)
  const isOver = (validUntil === null || validUntil < today) && !(await hasUnknownKey(store.db, id, today))
  return {
    hasSerial: serial <= installation.serial,
    revoked: revoked ?? undefined,
    endedOn: state === 'released' || isOver ? (validUntil ?? today) : undefined,
  }
}

/**
 * Returns true if the cluster has proved that it has the key file. If the store lacks the last key's signature, the
 * request is believed until the renewal.
 */
async function isFromOwner(tx: Tx, request: ValidationRequest, last: number): Promise<boolean> {
  const { installationId, serial } = request
  const row = await tx
    .selectFrom('authorizations')
    .select('signature')
    .where('installation', '=', installationId)
    .where('serial', '=', serial)
    .executeTakeFirst()
  if (row === undefined) return false
  return row.signature === '' ? serial === last : isProven(request, row.signature)
}
