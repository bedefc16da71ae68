import type { Exchange } from '@tranca/http'
import { checkValidationRequest, dayOf, isProven, type ValidationRequest } from '@tranca/license-key'
import { lockInstallation } from '../installations/authorize.ts'
import { hasUnknownKey } from '../installations/unknown-keys.ts'
import { refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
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
  const { installationId, serial, nonce } = request
  const nowMs = service.now()
  const refuse = (code: string, message: string) => exchange.send(403, { error: { code, message } })
  const found = await service.store.change(async (tx) => {
    const one = await lockInstallation(tx, installationId)
    if (one === undefined || one.installation.revoked !== null || serial > one.installation.serial) return one
    const installed = Math.max(one.installation.installed, serial)
    // Nobody has signed this request. A cluster that was activated says in its refreshes, with its own key, what it has.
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
  if (found === undefined) return refuse('unknownInstallation', `no installation ${installationId}`)
  const { installation, contract } = found
  if (serial > installation.serial)
    return refuse('unknownSerial', `${installationId} never got serial ${serial}`)
  if (installation.revoked !== null) return refuse('revoked', installation.revoked.reason)
  const { validUntil } = installation
  const today = dayOf(nowMs, contract.utcOffsetMinutes)
  const isOver =
    (validUntil === null || validUntil < today) &&
    !(await hasUnknownKey(service.store.db, installationId, today))
  if (installation.state === 'released' || isOver) {
    return refuse('ended', `the last license ended on ${validUntil}`)
  }
  const validatedAt = new Date(nowMs).toISOString()
  const body = { format: 1 as const, kind: 'validation' as const, installationId, serial, nonce, validatedAt }
  exchange.send(200, await service.signer.ask('validation', { body }))
}

/** Whether the cluster has the key file. The last key of an older register is believed until it is renewed. */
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
