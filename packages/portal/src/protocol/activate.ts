import { type ActivateRequest, beginChain } from '@tranca/license-key/activation'
import { deliveryOf } from '@tranca/vendor'
import { sql } from 'kysely'
import { record } from '../audit.ts'
import { isEulaPending } from '../contracts/eula.ts'
import { authorize } from '../installations/authorize.ts'
import { keepFormerIds } from '../installations/former-ids.ts'
import { sentKeys } from '../installations/installed.ts'
import { release } from '../installations/losses.ts'
import { answerSigner, signersOf } from '../installations/signers.ts'
import { UNUSED_DAYS } from '../installations/state.ts'
import { hashOf } from '../people/tokens.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import type { Binding } from '../store/tables.ts'
import { blockedBy, endOf, type Found, type Outcome, refused } from './outcome.ts'

const DAY_MS = 86_400_000

/**
 * Binds an id to the cluster that presents its one-time code.
 *
 * @param isOffline true if people carry the request, which makes the authorization last longer
 */
export async function activate(
  service: Service,
  tx: Tx,
  found: Found,
  request: ActivateRequest,
  isOffline: boolean,
): Promise<Outcome> {
  const nowMs = service.now()
  const ended = endOf(found, nowMs)
  if (ended !== undefined) return ended
  const { installation, contract } = found
  const { id, customer } = installation
  const { clusterUuid, publicKey, cluster, members, version } = request
  const { binding } = installation
  // A repeated activation is accepted only at first, for a lost answer. Later, a copy of the cluster could use it to
  // escape detection.
  const isAgain =
    binding?.clusterUuid === clusterUuid &&
    binding.publicKey === publicKey &&
    binding.chain.head.counter === 0 &&
    nowMs < installation.codeUntilMs
  if (binding !== null && !isAgain) return blockedBy(found)
  if (!isAgain && !isRight(found, request.code, nowMs)) return refused('codeInvalid')
  if (await isEulaPending(tx, customer, nowMs, false)) return refused('eulaPending')
  await returnEarlierIds(tx, contract.id, publicKey)
  await keepFormerIds(tx, id, await idsOfCluster(tx, customer, publicKey), nowMs)
  if (request.replaces !== undefined) await replace(service, tx, found, request.replaces.installationId)
  const signers = await signersOf(service)
  const { keyId, trust } = deliveryOf(
    signers.map((each) => each.keyId),
    { keys: isAgain ? await sentKeys(tx, id) : [], trust: undefined },
    { reported: 0, trustedKeys: request.trustedKeys, isCarried: isOffline, nowMs },
  )
  const next: Binding = {
    ...{ clusterUuid, publicKey, cluster, members, version },
    boundMs: binding?.boundMs ?? nowMs,
    chain: beginChain(request, new Date(nowMs).toISOString()),
    refused: binding?.refused ?? [],
    isCarried: isOffline,
    trust,
  }
  await tx
    .updateTable('installations')
    .set({ state: 'bound', binding: json(next), codeHash: '', lastRefreshMs: nowMs, refusal: null })
    .where('id', '=', id)
    .execute()
  const { validDays, offlineDays } = contract.terms
  const { key } = await authorize(service, tx, { ...installation, binding: next }, contract, {
    days: isOffline ? offlineDays : validDays,
    reason: 'activate',
    signer: answerSigner(signers, trust.keyIds, keyId),
  })
  await record(
    tx,
    { by: 'cluster', action: 'activate', customer, target: id, detail: { cluster, version } },
    nowMs,
  )
  await announce(service, tx, 'activated', { installation: id, cluster })
  return { key }
}

function isRight({ installation }: Found, code: string, nowMs: number): boolean {
  const { codeHash, codeUntilMs, createdMs } = installation
  const isYoung = nowMs < codeUntilMs && nowMs < createdMs + UNUSED_DAYS * DAY_MS
  return isYoung && codeHash !== '' && codeHash === hashOf(code)
}

/**
 * Frees the earlier ids of a running cluster whose id an administrator has changed. Its new key replaces the old one,
 * so the old id has no units, and the cluster does not count as lost.
 */
async function returnEarlierIds(tx: Tx, contract: string, publicKey: string): Promise<void> {
  await tx
    .updateTable('installations')
    .set({ freed: 'returned', heardMs: null })
    .where('contract', '=', contract)
    .where('state', '=', 'released')
    .where(sql<string>`binding->>'publicKey'`, '=', publicKey)
    .execute()
}

/** The ids that this cluster has had, and that were given up. */
function idsOfCluster(tx: Tx, customer: string, publicKey: string) {
  return tx
    .selectFrom('installations')
    .select(['id', 'formerIds'])
    .where('customer', '=', customer)
    .where('state', '=', 'released')
    .where(sql<string>`binding->>'publicKey'`, '=', publicKey)
    .execute()
}

/**
 * Ends the hardlock installation that this cluster had until now, and moves its units to the new id. The two never
 * count together.
 */
async function replace(service: Service, tx: Tx, { installation }: Found, old: string): Promise<void> {
  const { id, customer, contract } = installation
  const before = await tx
    .selectFrom('installations')
    .select(['id', 'hasWholeContract', 'formerIds'])
    .where('id', '=', old)
    .where('contract', '=', contract)
    .where('state', '=', 'bound')
    // Only an installation that was never activated can be replaced. An activated one must be given up first.
    .where('binding', 'is', null)
    .where('id', '!=', id)
    .executeTakeFirst()
  if (before === undefined) return
  const own = await tx
    .selectFrom('shares')
    .select('product')
    .where('installation', '=', id)
    .executeTakeFirst()
  if (own === undefined) {
    await tx.updateTable('shares').set({ installation: id }).where('installation', '=', old).execute()
    if (before.hasWholeContract && installation.type !== 'homologation') {
      await tx.updateTable('installations').set({ hasWholeContract: true }).where('id', '=', id).execute()
    }
  } else await tx.deleteFrom('shares').where('installation', '=', old).execute()
  await release(service, tx, old, 'returned')
  await keepFormerIds(tx, id, [before], service.now())
  const detail = { replacedBy: id }
  await record(
    tx,
    { by: 'cluster', action: 'releaseInstallation', customer, target: old, detail },
    service.now(),
  )
}
