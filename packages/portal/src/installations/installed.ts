import { sql } from 'kysely'
import type { Db, Tx } from '../store/store.ts'
import type { InstallationRow } from './state.ts'
import { UNKNOWN } from './unknown-keys.ts'

/**
 * Records the key that a cluster reports as installed. State and e-mails then follow this key. Any further units of
 * older keys become free, because a cluster never installs an older key again.
 */
export async function keepInstalled(
  tx: Tx,
  { id, installed: before, serial: issued }: InstallationRow,
  reported: number,
): Promise<Pick<InstallationRow, 'installed' | 'serial'>> {
  // The reported serial may be above the last issued one, if the store was restored from a backup.
  const serials = { installed: Math.max(before, reported), serial: Math.max(issued, reported) }
  const key = await tx
    .selectFrom('authorizations')
    .select(['serial as inUse', 'validUntil'])
    .where('installation', '=', id)
    .where('serial', '=', reported)
    .where('reason', '!=', UNKNOWN)
    .executeTakeFirst()
  await tx
    .updateTable('installations')
    .set({ ...serials, ...key })
    .where('id', '=', id)
    .execute()
  await tx
    .deleteFrom('authorizations')
    .where('installation', '=', id)
    .where('serial', '<', serials.installed)
    .execute()
  return serials
}

/** Removes the keys that ended before a day. Those that a cluster may have stay: its next request names one of them. */
export async function forgetEndedKeys(db: Db, before: string): Promise<void> {
  const newest = sql<number>`(select max(serial) from authorizations as own where own.installation = installations.id)`
  await db
    .deleteFrom('authorizations')
    .where('validUntil', '<', before)
    .where(({ not, exists, selectFrom }) =>
      not(
        exists(
          selectFrom('installations')
            .select('id')
            .whereRef('id', '=', 'authorizations.installation')
            .where('state', '!=', 'released')
            .where((e) => e('authorizations.serial', 'in', [e.ref('installed'), e.ref('inUse'), newest])),
        ),
      ),
    )
    .execute()
}

/** The keys that went to the cluster of an installation. */
export async function sentKeys(db: Db, installation: string) {
  const rows = await db
    .selectFrom('authorizations')
    .select(['serial', 'keyId', 'issuedMs', 'reason'])
    .where('installation', '=', installation)
    .execute()
  return rows.map((row) => ({ ...row, isAnswer: row.reason === 'activate' || row.reason === 'refresh' }))
}
