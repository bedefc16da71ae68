import type { ConfirmRequest } from '@tranca/license-key/activation'
import { keepInstalled } from '../installations/installed.ts'
import { json, type Tx } from '../store/store.ts'
import type { Found, Outcome } from './outcome.ts'

/** The cluster has installed a key: what its older keys had beyond that one is free. The request has the right signature. */
export async function confirm(tx: Tx, { installation }: Found, request: ConfirmRequest): Promise<Outcome> {
  const { id, state, binding, installed, serial } = installation
  // A confirmation counts only from the cluster that got the last answer, and only for a key that was signed.
  const isNewest = state === 'bound' && binding?.chain.head.nonceHash === request.lastNonceHash
  if (!isNewest || request.serial <= installed || request.serial > serial) return {}
  const { missedSinceMs: _, ...current } = binding
  // The cluster's trusted keys are updated, because it may have followed a succession with this license key.
  const trust = request.trustedKeys && { trust: { keyIds: request.trustedKeys } }
  await tx
    .updateTable('installations')
    .set({ binding: json({ ...current, ...trust }) })
    .where('id', '=', id)
    .execute()
  await keepInstalled(tx, installation, request.serial)
  return {}
}
