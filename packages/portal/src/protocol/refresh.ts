import { dayOf } from '@tranca/license-key'
import { followChain, type RefreshRequest } from '@tranca/license-key/activation'
import { deliveryOf } from '@tranca/vendor'
import { record } from '../audit.ts'
import { isEulaPending } from '../contracts/eula.ts'
import { authorize } from '../installations/authorize.ts'
import { keepInstalled, sentKeys } from '../installations/installed.ts'
import { answerSigner, signersOf } from '../installations/signers.ts'
import { tell } from '../mail/tell.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import type { Binding } from '../store/tables.ts'
import { blockedBy, endOf, type Found, isRefusedCopy, type Outcome, refused } from './outcome.ts'
import { keepUsage } from './usage.ts'

/**
 * Gives a cluster its authorization for the next days. The caller has checked the request's signature.
 *
 * @param isOffline true if people carry the request, which makes the authorization last longer
 */
export async function refresh(
  service: Service,
  tx: Tx,
  found: Found,
  request: RefreshRequest,
  isOffline: boolean,
): Promise<Outcome> {
  const nowMs = service.now()
  const ended = endOf(found, nowMs)
  if (ended !== undefined) return ended
  const { installation, contract } = found
  const { id, customer } = installation
  const before = installation.binding!
  if (isRefusedCopy(before, request)) return blockedBy(found)
  const { verdict, chain, other } = followChain(before.chain, request, new Date(nowMs).toISOString())
  const { cluster, members, version } = request
  const { lent = [] } = request
  const binding: Binding = { ...before, chain, cluster, members, version, lent, isCarried: isOffline }
  if (verdict === 'duplicate') {
    await dispute(service, tx, found, binding, request.cluster, other!.cluster)
    const since = dayOf(nowMs, contract.utcOffsetMinutes)
    return refused('duplicate', { cluster: request.cluster, other: other!.cluster, since })
  }
  const { trustedKeys, serial: reported } = request
  const signers = await signersOf(service)
  const { keyId, isAssumed, trust, missedSinceMs } = deliveryOf(
    signers.map((each) => each.keyId),
    { keys: await sentKeys(tx, id), trust: before.trust },
    { reported, trustedKeys, isCarried: isOffline, nowMs },
  )
  const next: Binding = {
    ...binding,
    trust,
    missedSinceMs: missedSinceMs && (before.missedSinceMs ?? missedSinceMs),
  }
  await tx
    .updateTable('installations')
    .set({ binding: json(next), lastRefreshMs: nowMs, refusal: null })
    .where('id', '=', id)
    .execute()
  const serials = await keepInstalled(tx, installation, reported)
  await keepUsage(service, tx, installation, request.usage ?? [])
  if (verdict === 'restored' || verdict === 'behind') {
    await record(tx, { by: 'cluster', action: verdict, customer, target: id, detail: { cluster } }, nowMs)
  }
  if (await isEulaPending(tx, customer, nowMs, true)) return refused('eulaPending')
  const { validDays, offlineDays } = contract.terms
  const { key } = await authorize(service, tx, { ...installation, ...serials, binding: next }, contract, {
    days: isOffline ? offlineDays : validDays,
    reason: 'refresh',
    signer: answerSigner(signers, trust.keyIds, keyId),
    isAssumed,
  })
  return (await isEulaPending(tx, customer, nowMs, false)) ? { key, notice: 'eulaPending' } : { key }
}

/** Handles two running clusters with the same id: renewals stop, and the customer is told once. */
async function dispute(
  service: Service,
  tx: Tx,
  { installation }: Found,
  binding: Binding,
  first: string,
  second: string,
): Promise<void> {
  const { id, alias, customer, state, validUntil } = installation
  await tx
    .updateTable('installations')
    .set({ state: 'duplicate', binding: json(binding) })
    .where('id', '=', id)
    .execute()
  if (state === 'duplicate') return
  const detail = { first, second }
  await record(tx, { by: 'cluster', action: 'duplicate', customer, target: id, detail }, service.now())
  await tell(service, tx, customer, 'duplicate', {
    installation: id,
    alias,
    first,
    second,
    until: validUntil ?? '-',
  })
  await announce(service, tx, 'duplicate', { installation: id, ...detail })
}
