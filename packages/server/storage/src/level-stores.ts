import { cp, mkdtemp, open, readdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { Level } from 'level'
import { errorCode, StorageError } from './errors.ts'
import { refuseDamagedTables } from './level-tables.ts'
import type { Store, StoreOperation, Stores, StoreView } from './stores.ts'
import { systemDisk } from './system-disk.ts'

const batchSize = 500

type Database = Level<string, Buffer>

/**
 * Returns the `Stores` implementation that uses LevelDB. Relative paths are resolved against `root`, as in
 * `systemDisk(root)`.
 */
export function levelStores(root = '.'): Stores {
  return {
    open: (path, { create }) => openLevel(resolve(root, path), create),
    remove: systemDisk(root).remove,
    async inspect(path) {
      // LevelDB cannot open a store without writing to it, so open a temporary copy.
      const folder = await mkdtemp(join(tmpdir(), 'tranca-inspect-'))
      const removeCopy = () => systemDisk(root).remove(folder)
      try {
        const filter = (file: string) => basename(file) !== 'LOCK'
        await cp(resolve(root, path), join(folder, 'copy'), { recursive: true, filter })
        return await openLevel(join(folder, 'copy'), false, removeCopy)
      } catch (error) {
        await removeCopy()
        throw error
      }
    },
  }
}

async function openLevel(location: string, create: boolean, closed?: () => Promise<void>): Promise<Store> {
  await refuseForeignLogs(location)
  await refuseDamagedTables(location)
  const database: Database = new Level(location, {
    keyEncoding: 'utf8',
    valueEncoding: 'buffer',
    createIfMissing: create,
  })
  try {
    await database.open()
  } catch (error) {
    throw openingError(error, location)
  }
  return {
    get: (key) => guarded(location, () => database.get(key)),
    write: (operations) => guarded(location, () => write(database, operations)),
    view: () => viewOf(database, location),
    async close() {
      await guarded(location, () => database.close())
      await closed?.()
    },
  }
}

/**
 * The offset at which the first sequence number in a LevelDB log file ends. The file begins with a record header of 7
 * bytes (checksum, length and type), followed by the sequence number (8 bytes, little-endian).
 */
const firstSequenceEnd = 7 + 8

/**
 * Throws LEDGER_DAMAGED if a LevelDB `.log` file has content that is not a log, such as a manifest. LevelDB would abort
 * the whole process on such a file. The records of a manifest are well-formed, but the sequence number read from them
 * exceeds the maximum of 2^56 - 1, which never happens in a real log.
 */
async function refuseForeignLogs(location: string): Promise<void> {
  const names = await readdir(location).catch((): string[] => [])
  for (const name of names) {
    if (!name.endsWith('.log')) continue
    const file = await open(join(location, name), 'r')
    try {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(firstSequenceEnd), 0, firstSequenceEnd, 0)
      if (bytesRead < firstSequenceEnd || buffer[firstSequenceEnd - 1] === 0) continue
    } finally {
      await file.close()
    }
    throw new StorageError('LEDGER_DAMAGED', `${join(location, name)} is not a log of LevelDB`)
  }
}

async function write(database: Database, operations: readonly StoreOperation[]): Promise<void> {
  const batch = database.batch()
  for (let i = 0; i < operations.length; i++) {
    const operation = operations[i]!
    if (operation.type === 'put') batch.put(operation.key, operation.value)
    else batch.del(operation.key)
    if (i % batchSize === batchSize - 1) await setImmediate()
  }
  await batch.write({ sync: true })
}

function viewOf(database: Database, location: string): StoreView {
  const snapshot = database.snapshot()
  return {
    get: (key) => guarded(location, () => database.get(key, { snapshot })),
    async *range(from, to) {
      const iterator = database.iterator({ gte: from, lt: to, snapshot, highWaterMarkBytes: 256 * 1024 })
      try {
        for (;;) {
          const entries = await guarded(location, () => iterator.nextv(batchSize))
          if (entries.length === 0) return
          yield entries
        }
      } finally {
        await iterator.close()
      }
    },
    close: () => snapshot.close(),
  }
}

async function guarded<T>(location: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call()
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error)
    if (isFull(error)) throw new StorageError('DISK_FULL', `${location}: the disk is full`, { cause: error })
    const corrupt = errorCode(error) === 'LEVEL_CORRUPTION'
    throw new StorageError(corrupt ? 'LEDGER_DAMAGED' : 'LEDGER_FAILED', `${location}: ${text}`, {
      cause: error,
    })
  }
}

function openingError(error: unknown, location: string): StorageError {
  const cause = error instanceof Error ? error.cause : undefined
  if (errorCode(cause) === 'LEVEL_LOCKED') {
    return new StorageError('LOCKED', `${location} is in use by another process`, { cause: error })
  }
  if (isFull(error) || isFull(cause)) {
    return new StorageError('DISK_FULL', `${location}: the disk is full`, { cause: error })
  }
  const text = cause instanceof Error ? cause.message : String(error)
  return new StorageError('LEDGER_DAMAGED', `${location} cannot be opened: ${text}`, { cause: error })
}

function isFull(error: unknown): boolean {
  return error instanceof Error && /No space left on device|Disk quota exceeded/i.test(error.message)
}
