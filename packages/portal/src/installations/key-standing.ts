import type { LackingCluster } from '../api/index.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'
import { reachableKey, type SignerKey, trustByInstallation } from './signers.ts'

/** The clusters that are not known to accept the newest key; those that need people come first. */
export async function lackingClusters(
  { store: { db } }: Service,
  signers: readonly SignerKey[],
  customer?: string,
): Promise<readonly LackingCluster[]> {
  const rows = await db
    .selectFrom('installations')
    .innerJoin('customers', 'customers.id', 'installations.customer')
    .select(['installations.id as installation', 'alias', 'customer', 'customers.name as customerName'])
    .where('state', 'in', ['bound', 'duplicate'])
    .where('revoked', 'is', null)
    .$if(customer !== undefined, (query) => query.where('customer', '=', customer!))
    .orderBy('customers.name')
    .orderBy('alias')
    .execute()
  const trusts = await trustByInstallation(
    db,
    signers,
    customer === undefined ? undefined : rows.map(({ installation }) => installation),
  )
  const rank = ({ isCutOff, remedy }: LackingCluster) => (isCutOff ? 0 : remedy === 'none' ? 2 : 1)
  return rows
    .flatMap((row) => {
      const trust = trusts.get(row.installation)
      const standing = trust && standingOf(signers, trust)
      return standing === undefined ? [] : [{ ...row, ...standing }]
    })
    .sort((one, other) => rank(one) - rank(other))
}

function standingOf(signers: readonly SignerKey[], keyIds: readonly string[]) {
  const newest = signers[0]!
  // While the vendor has only one key, a cluster whose keys are unknown is assumed to accept it.
  if (keyIds.includes(newest.keyId) || (keyIds.length === 0 && signers.length === 1)) return undefined
  const reachable = reachableKey(signers, keyIds)
  return {
    keyIds,
    remedy: reachable === newest ? 'none' : 'configure',
    isCutOff: keyIds.length > 0 && reachable === undefined,
  } as const
}

/** Records the signing process's keys, and returns all that it has ever had, the newest first. */
export async function recordKeys(db: Db, signers: readonly SignerKey[], nowMs: number) {
  for (const { keyId, publicKeyPem: publicKey } of signers) {
    await db
      .insertInto('keys')
      .values({ keyId, publicKey, sinceMs: nowMs })
      .onConflict((conflict) => conflict.column('keyId').doNothing())
      .execute()
  }
  return db.selectFrom('keys').selectAll().orderBy('sinceMs', 'desc').execute()
}
