import { keyIdOf } from '@tranca/license-key'
import { signerFor } from '@tranca/vendor'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'

/** Ids of the keys that the signing process has, the newest first. */
export async function signersOf({ signer }: Service): Promise<readonly string[]> {
  return (await signer.ask('keys', {})).publicKeys.map(keyIdOf)
}

/**
 * The vendor's key that the cluster of an installation is known to accept, or else the newest.
 *
 * @param trustedKeys what the cluster says in its request
 */
export async function signerOf(
  service: Service,
  db: Db,
  installation: string,
  trustedKeys?: readonly string[],
): Promise<string> {
  const signers = await signersOf(service)
  if (signers.length === 1 || trustedKeys !== undefined) return signerFor(signers, trustedKeys)
  return signerFor(signers, (await trustedByInstallation(db, installation)).get(installation))
}

/**
 * The vendor's keys that each cluster is known to accept. If a cluster has not shown any, as with a hardlock, it is the
 * key that signed the license that it has reported, or else its last one.
 */
export async function trustedByInstallation(
  db: Db,
  only?: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const rows = await db
    .selectFrom('installations')
    .select((e) => [
      'id',
      'binding',
      e
        .selectFrom('authorizations as signed')
        .select('signed.keyId')
        .whereRef('signed.installation', '=', 'installations.id')
        .where('signed.keyId', '!=', '')
        .orderBy((e) => e('signed.serial', '=', e.ref('installations.installed')), 'desc')
        .orderBy('signed.serial', 'desc')
        .limit(1)
        .as('keyId'),
    ])
    .$if(only !== undefined, (query) => query.where('id', '=', only!))
    .execute()
  return new Map(
    rows.map(({ id, binding, keyId }) => {
      const known = binding?.trust?.keyIds ?? []
      return [id, known.length > 0 || keyId === null ? known : [keyId]]
    }),
  )
}
