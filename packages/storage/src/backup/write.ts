import type { Disk } from '../disk.ts'
import { parentOf } from '../disk.ts'
import { StorageError } from '../errors.ts'
import { say } from '../texts.ts'
import type { BackupHead } from './format.ts'
import { BackupParser } from './parse.ts'
import { readBackupFile } from './read.ts'

export interface WrittenBackup {
  readonly head: BackupHead
  readonly size: number
}

/**
 * Writes a backup into a file that only its owner can read. The bytes are checked as they arrive and read back from the
 * disk. Only then does the file get its final name, so a file with that name is complete.
 *
 * @throws StorageError BACKUP_EXISTS, BACKUP_DAMAGED, DISK_FULL, IO
 */
export async function writeBackup(
  disk: Disk,
  path: string,
  pieces: AsyncIterable<Uint8Array>,
): Promise<WrittenBackup> {
  if (await disk.exists(path)) {
    throw new StorageError('BACKUP_EXISTS', say('backupExists', { path }))
  }
  const unfinished = `${path}.part`
  await disk.remove(unfinished)
  try {
    const parser = new BackupParser()
    const file = await disk.open(unfinished, { durable: false, create: true, isPrivate: true })
    try {
      for await (const piece of pieces) {
        const position = parser.size
        parser.take(piece)
        await file.write(piece, position)
      }
      parser.end()
      await file.sync()
    } finally {
      await file.close()
    }
    const head = await readBackupFile(disk, unfinished)
    await disk.rename(unfinished, path)
    await disk.syncDirectory(parentOf(path))
    return { head, size: parser.size }
  } catch (error) {
    // Report the original error, not a later failure of the cleanup.
    await disk.remove(unfinished).catch(() => {})
    throw error
  }
}
