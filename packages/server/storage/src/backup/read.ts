import type { Disk } from '../disk.ts'
import { StorageError } from '../errors.ts'
import type { Entry, Row } from '../types.ts'
import type { BackupHead } from './format.ts'
import { BackupParser, type BackupSink } from './parse.ts'

const pieceSize = 1024 * 1024
const headPieceSize = 512

export interface BackupContents {
  readonly head: BackupHead
  readonly rows: readonly Row[]
  readonly entries: readonly Entry[]
}

/**
 * Reads and validates a whole backup file, and returns its description. `sink`, if given, receives the rows and log
 * entries.
 */
export async function readBackupFile(disk: Disk, path: string, sink?: BackupSink): Promise<BackupHead> {
  const parser = new BackupParser(sink)
  const size = await disk.size(path)
  try {
    for (let position = 0; position < size; position += pieceSize) {
      parser.take(await disk.read(path, { position, length: Math.min(pieceSize, size - position) }))
    }
    return parser.end()
  } catch (error) {
    if (!(error instanceof StorageError)) throw error
    // Add the file's path to the error message, so that a user who gave several sources sees which one is bad.
    throw new StorageError(error.code, `${path}: ${error.message}`, { cause: error })
  }
}

/**
 * Reads the description at the beginning of a backup file, without validating the rest.
 * @throws StorageError BACKUP_DAMAGED, UNKNOWN_VERSION, NOT_FOUND
 */
export async function readBackupHead(disk: Disk, path: string): Promise<BackupHead> {
  const parser = new BackupParser()
  while (parser.head === undefined) {
    const piece = await disk.read(path, { position: parser.size, length: headPieceSize })
    if (piece.length === 0) return parser.end()
    parser.take(piece)
  }
  return parser.head
}

/**
 * Reads a whole backup file into memory. No content of a damaged file is returned.
 * @throws StorageError BACKUP_DAMAGED, UNKNOWN_VERSION, NOT_FOUND
 */
export async function readBackup(disk: Disk, path: string): Promise<BackupContents> {
  const rows: Row[] = []
  const entries: Entry[] = []
  const head = await readBackupFile(disk, path, {
    row: (row) => rows.push(row),
    entry: (entry) => entries.push(entry),
  })
  return { head, rows, entries }
}
