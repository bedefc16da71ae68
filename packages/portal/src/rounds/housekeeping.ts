import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { MODE_SECRET, writeNewFile } from '@tranca/tool/internal/secret-file'
import { forgetEndedKeys } from '../installations/installed.ts'
import type { Service } from '../service.ts'

const DAY_MS = 86_400_000
const USAGE_DAYS = 400
const LETTERS_DAYS = 90

/** Deletes the records that are too old. */
export async function tidy({ store, now }: Service): Promise<void> {
  const dayBefore = (days: number) => new Date(now() - days * DAY_MS).toISOString().slice(0, 10)
  const { db } = store
  await db.deleteFrom('usage').where('day', '<', dayBefore(USAGE_DAYS)).execute()
  await db.deleteFrom('tokens').where('endMs', '<', now()).execute()
  await db
    .deleteFrom('strangers')
    .where('atMs', '<', now() - LETTERS_DAYS * DAY_MS)
    .execute()
  // Keys that have ended can be deleted, because the audit keeps what mattered about them.
  await forgetEndedKeys(db, dayBefore(1))
  for (const table of ['mails', 'deliveries'] as const) {
    await db
      .deleteFrom(table)
      .where('state', '!=', 'waiting')
      .where('atMs', '<', now() - LETTERS_DAYS * DAY_MS)
      .execute()
  }
}

export interface BackupOptions {
  readonly folder: string
  /** How many backups are kept. */
  readonly keep: number
}

const name = /^store-[\dTZ-]+\.dump$/

/** Writes the store into one backup file, atomically. An external PostgreSQL server has its own backups. */
export async function backUp(
  { store, now }: Service,
  { folder, keep }: BackupOptions,
): Promise<string | undefined> {
  if (store.dump === undefined) return undefined
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const time = new Date(now()).toISOString().slice(0, 19).replaceAll(':', '-')
  const file = join(folder, `store-${time}Z.dump`)
  const draft = join(folder, 'store.draft')
  rmSync(draft, { force: true })
  writeNewFile(draft, '', MODE_SECRET)
  await store.dump(draft)
  renameSync(draft, file)
  const old = readdirSync(folder)
    .filter((one) => name.test(one))
    .sort()
    .slice(0, -keep)
  for (const one of old) rmSync(join(folder, one))
  return file
}
