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
 * Writes a backup into a file that only the file's owner can read. The bytes are validated as they arrive, and again by
 * reading them back from the disk. Only then is the file renamed to `path`, so a file with that name is always
 * complete.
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
    // Delete the incomplete file. A failure of the deletion is ignored, so that the caller gets the original error.
    await disk.remove(unfinished).catch(() => {})
    throw error
  }
}
