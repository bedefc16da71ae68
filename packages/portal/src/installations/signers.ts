import { keyIdOf } from '@tranca/license-key'
import type { Succession } from '@tranca/license-key/internal'
import { predecessorsOf } from '@tranca/vendor/internal'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'

/** A key of the signing process. */
export interface SignerKey {
  readonly keyId: string
  readonly publicKeyPem: string
  readonly successions: readonly Succession[]
  /** The ids of the keys whose successions lead to this key, the oldest first. */
  readonly predecessors: readonly string[]
}

/** The key that signs for a cluster, and the successions that go along. */
export type SignerChoice = Pick<SignerKey, 'keyId' | 'successions'>

/** The keys that the signing process has, the newest first. */
export async function signersOf({ signer }: Service): Promise<readonly SignerKey[]> {
  const { publicKeys, successions: chains } = await signer.ask('keys', {})
  return publicKeys.map((publicKeyPem, at) => {
    const successions = chains[at]!
    return {
      keyId: keyIdOf(publicKeyPem),
      publicKeyPem,
      successions,
      predecessors: predecessorsOf({ successions }),
    }
  })
}

/** The newest key that a cluster with these keys accepts, directly or by following successions. */
export function reachableKey(
  signers: readonly SignerKey[],
  keyIds: readonly string[],
): SignerKey | undefined {
  return signers.find(({ keyId, predecessors }) =>
    keyIds.some((id) => id === keyId || predecessors.includes(id)),
  )
}

/**
 * Chooses the key that signs the answer to a refresh or an activation. It is `guessed` if the cluster's keys have no
 * successor.
 */
export function answerSigner(
  signers: readonly SignerKey[],
  keyIds: readonly string[],
  guessed: string,
): SignerChoice {
  const reachable = reachableKey(signers, keyIds)
  return reachable?.successions.length ? reachable : signers.find(({ keyId }) => keyId === guessed)!
}

/**
 * The newest key that the cluster accepts. If it accepts none, the newest: its error then names the key that it lacks. A cluster
 * gets the successions each time, because it may have been restored from a backup before them.
 *
 * @param named the keys that the cluster names in its request; they count more than the store
 */
export async function signerOf(
  service: Service,
  db: Db,
  installation: string,
  named?: readonly string[],
): Promise<SignerChoice> {
  const signers = await signersOf(service)
  if (signers.length === 1) return signers[0]!
  const keyIds = named ?? (await trustByInstallation(db, signers, [installation])).get(installation) ?? []
  return reachableKey(signers, keyIds) ?? signers[0]!
}

/**
 * Chooses the newest key for the license of a cluster with a hardlock. Without a succession, only that license can move
 * the cluster to this key.
 */
export async function hardlockSignerOf(service: Service): Promise<SignerChoice> {
  return (await signersOf(service))[0]!
}

/**
 * Returns the ids of the vendor's keys that each cluster accepts, or none if unknown. A cluster that has not named its
 * keys, such as one with a hardlock, accepts the signer of its reported license, or else that of its last license
 * without successions.
 */
export async function trustByInstallation(
  db: Db,
  signers: readonly SignerKey[],
  only?: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  if (only?.length === 0) return new Map()
  const rows = await db
    .selectFrom('installations')
    .select((e) => [
      'id',
      'binding',
      'serial',
      e
        .selectFrom('authorizations as signed')
        .select('signed.keyId')
        .whereRef('signed.installation', '=', 'installations.id')
        .where('signed.keyId', '!=', '')
        .where((e) =>
          e('signed.hasSuccessions', '=', false).or('signed.serial', '=', e.ref('installations.installed')),
        )
        .orderBy((e) => e('signed.serial', '=', e.ref('installations.installed')), 'desc')
        .orderBy('signed.serial', 'desc')
        .limit(1)
        .as('keyId'),
    ])
    .$if(only !== undefined, (query) => query.where('id', 'in', only!))
    .execute()
  // A license without a recorded signer predates all successions, so the vendor's first key signed it.
  const first = signers[0]!.predecessors.slice(0, 1)
  return new Map(
    rows.map(({ id, binding, serial, keyId }) => {
      const shown = binding?.trust?.keyIds ?? []
      const signed = keyId === null ? (serial > 0 ? first : []) : [keyId]
      return [id, shown.length > 0 ? shown : signed]
    }),
  )
}
