import { keyIdOf } from '@tranca/license-key'
import type { LackingCluster } from '../api/index.ts'
import { trustedByInstallation } from '../installations/signers.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'

const LACKING_MAX = 1_000

/** The vendor's keys, and the clusters that are not known to accept the newest one. */
export async function signingKeysOf({ store: { db }, signer, now }: Service) {
  const signing = await signer.ask('keys', {}).catch(() => undefined)
  const publicKeys = signing?.publicKeys ?? []
  for (const publicKey of publicKeys) {
    await db
      .insertInto('keys')
      .values({ keyId: keyIdOf(publicKey), publicKey, sinceMs: now() })
      .onConflict((conflict) => conflict.column('keyId').doNothing())
      .execute()
  }
  const signers = publicKeys.map(keyIdOf)
  const stateOf = (keyId: string): 'signs' | 'earlier' | 'retired' | 'unknown' => {
    if (signing === undefined) return 'unknown'
    if (keyId === signers[0]) return 'signs'
    return signers.includes(keyId) ? 'earlier' : 'retired'
  }
  const rows = await db.selectFrom('keys').selectAll().orderBy('sinceMs', 'desc').execute()
  const lacking = signing === undefined ? [] : await lackingClusters(db, signers)
  return {
    keys: rows.map((row) => ({ ...row, state: stateOf(row.keyId) })),
    isUp: signing !== undefined,
    lacking: lacking.slice(0, LACKING_MAX),
    lackingCount: lacking.length,
  }
}

async function lackingClusters(db: Db, signers: readonly string[]): Promise<readonly LackingCluster[]> {
  const trusted = await trustedByInstallation(db)
  const rows = await db
    .selectFrom('installations')
    .innerJoin('customers', 'customers.id', 'installations.customer')
    .select(['installations.id as installation', 'alias', 'customer', 'customers.name as customerName'])
    .where('state', 'in', ['bound', 'duplicate'])
    .where('revoked', 'is', null)
    .orderBy('customers.name')
    .orderBy('alias')
    .execute()
  return rows.flatMap((row) => {
    const keyIds = trusted.get(row.installation) ?? []
    // While there is one key, nothing speaks against a cluster of which nothing is known.
    if (keyIds.includes(signers[0]!) || (keyIds.length === 0 && signers.length === 1)) return []
    return [{ ...row, keyIds, isCutOff: keyIds.length > 0 && !keyIds.some((id) => signers.includes(id)) }]
  })
}
