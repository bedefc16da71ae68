import * as fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { MODE_SECRET, protectNewFile } from '@tranca/tool/internal/secret-file'
import type { Disk, DiskFile } from './disk.ts'
import { type NameRules, platformNames } from './durable-names.ts'
import { errorCode, StorageError } from './errors.ts'
import { say } from './texts.ts'

/**
 * The time limit for a synchronous write. After a write that has blocked the process for longer, the next `slowWrites`
 * writes use the thread pool. Then synchronous writes are tried again, because on a busy machine one write in a hundred
 * is this slow only because the process had to wait for the CPU.
 */
const blockedMsMax = 4
const slowWrites = 32
/**
 * The size limit for a synchronous write. A larger write always uses the thread pool, because it is slow on any disk.
 */
const blockingSizeMax = 64 * 1024

const zeros = Buffer.alloc(1024 * 1024)

/** Returns the `Disk` that uses the machine's real file system. Relative paths are resolved against `root`. */
export function systemDisk(root = '.', names: NameRules = platformNames): Disk {
  const at = (path: string) => resolve(root, path)
  const { syncFolder } = names
  return {
    async open(path, { durable, create, isPrivate }) {
      const { O_RDWR, O_CREAT, O_DSYNC } = fs.constants
      const flags = O_RDWR | (create ? O_CREAT : 0) | (durable ? (O_DSYNC ?? 0) : 0)
      // On systems without O_DSYNC, sync after each write to get the same durability.
      const syncEach = durable && O_DSYNC === undefined
      const mode = isPrivate ? MODE_SECRET : 0o640
      const file = await guarded(path, () => openFile(at(path), flags, mode))
      await protectNewFile(at(path), mode)
      return new NodeFile(path, file, syncEach)
    },
    read: (path, part) => guarded(path, () => readPart(at(path), part)),
    list: (path) => guarded(path, async () => (await fs.promises.readdir(at(path))).sort()),
    exists: (path) =>
      fs.promises.access(at(path)).then(
        () => true,
        () => false,
      ),
    size: (path) => guarded(path, async () => (await fs.promises.stat(at(path))).size),
    rename: (from, to) => guarded(from, () => fs.promises.rename(at(from), at(to)), names.passing),
    isFixed: (path) => guarded(path, () => isFixed(at(path))),
    remove: (path) =>
      guarded(path, () => fs.promises.rm(at(path), { recursive: true, force: true }), names.passing),
    async makeDirectory(path) {
      const made = await guarded(path, () => fs.promises.mkdir(at(path), { recursive: true }))
      if (made === undefined) return
      // Sync the parent of every folder that was just created, so that the new folders survive a crash.
      for (let folder = at(path); folder.length >= made.length; folder = dirname(folder)) {
        await guarded(path, () => syncFolder(dirname(folder)))
      }
    },
    async makePrivate(path) {
      // Windows has access lists instead of modes, and `tranca service install` sets them.
      if (process.platform === 'win32') return
      const { mode } = await fs.promises.stat(at(path))
      if ((mode & 0o077) !== 0) await fs.promises.chmod(at(path), mode & 0o7700)
    },
    syncDirectory: (path) => guarded(path, () => syncFolder(at(path))),
    async preallocate(path, size) {
      await guarded(path, () => fillWithZeros(at(path), size))
      await guarded(path, () => syncFolder(dirname(at(path))))
    },
    freeSpace: (path) =>
      guarded(path, async () => {
        const status = await fs.promises.statfs(at(path))
        return status.bavail * status.bsize
      }),
  }
}

class NodeFile implements DiskFile {
  readonly #path: string
  readonly #descriptor: number
  readonly #syncEach: boolean
  /** The number of writes that must still use the thread pool, because a recent synchronous write was slow. */
  #threadWritesLeft = 0

  constructor(path: string, descriptor: number, syncEach: boolean) {
    this.#path = path
    this.#descriptor = descriptor
    this.#syncEach = syncEach
  }

  // This method uses `fs` callbacks instead of `fs/promises` for speed, because it is the one disk call that every
  // request waits for.
  write(data: Uint8Array, position: number, mayBlock = false): Promise<void> {
    if (mayBlock && !this.#syncEach && data.length <= blockingSizeMax) {
      if (this.#threadWritesLeft === 0) return this.#writeSync(data, position)
      this.#threadWritesLeft--
    }
    return new Promise((done, failed) => {
      const step = (from: number) => {
        fs.write(this.#descriptor, data, from, data.length - from, position + from, (error, written) => {
          if (error) failed(wrap(error, this.#path))
          else if (written === 0) failed(new StorageError('IO', `${this.#path}: the disk took no byte`))
          else if (from + written < data.length) step(from + written)
          else if (this.#syncEach) this.sync().then(done, failed)
          else done()
        })
      }
      step(0)
    })
  }

  /**
   * Writes synchronously, blocking the event loop. This avoids the round trip to the thread pool, which is a large part
   * of the write time on a fast disk.
   */
  #writeSync(data: Uint8Array, position: number): Promise<void> {
    const startedMs = performance.now()
    try {
      for (let from = 0; from < data.length;) {
        const written = fs.writeSync(this.#descriptor, data, from, data.length - from, position + from)
        if (written === 0) throw new StorageError('IO', `${this.#path}: the disk took no byte`)
        from += written
      }
    } catch (error) {
      return Promise.reject(error instanceof StorageError ? error : wrap(error, this.#path))
    }
    if (performance.now() - startedMs > blockedMsMax) this.#threadWritesLeft = slowWrites
    return Promise.resolve()
  }

  sync(): Promise<void> {
    return new Promise((done, failed) => {
      fs.fdatasync(this.#descriptor, (error) => (error ? failed(wrap(error, this.#path)) : done()))
    })
  }

  close(): Promise<void> {
    return new Promise((done, failed) => {
      fs.close(this.#descriptor, (error) => (error ? failed(wrap(error, this.#path)) : done()))
    })
  }
}

function openFile(path: string, flags: number, mode: number): Promise<number> {
  return new Promise((done, failed) => {
    fs.open(path, flags, mode, (error, descriptor) => (error ? failed(error) : done(descriptor)))
  })
}

async function readPart(path: string, part?: { position: number; length: number }): Promise<Buffer> {
  if (part === undefined) return fs.promises.readFile(path)
  const file = await fs.promises.open(path, 'r')
  try {
    const buffer = Buffer.alloc(part.length)
    let filled = 0
    while (filled < part.length) {
      const { bytesRead } = await file.read(buffer, filled, part.length - filled, part.position + filled)
      if (bytesRead === 0) break
      filled += bytesRead
    }
    return buffer.subarray(0, filled)
  } finally {
    await file.close()
  }
}

async function fillWithZeros(path: string, size: number): Promise<void> {
  const file = await fs.promises.open(path, 'w', 0o640)
  try {
    for (let position = 0; position < size;) {
      const { bytesWritten } = await file.write(zeros, 0, Math.min(zeros.length, size - position), position)
      position += bytesWritten
    }
    await file.sync()
  } finally {
    await file.close()
  }
}

async function isFixed(path: string): Promise<boolean> {
  const found = await fs.promises.lstat(path).catch(() => undefined)
  if (found === undefined) return false
  // A symbolic link must not be renamed, and neither must a data folder on Windows. A Windows service may use only the
  // folders that its account was granted, so it could not access a new folder next to the old one.
  if (found.isSymbolicLink() || process.platform === 'win32') return true
  const place = await fs.promises.realpath(path)
  // Read the list of mount points, which only Linux has. The fifth field of each line is the mount point, with spaces
  // escaped as \040.
  const mounts = await fs.promises.readFile('/proc/self/mountinfo', 'utf8').catch(() => '')
  const plain = (field = '') =>
    field.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)))
  return mounts.split('\n').some((line) => plain(line.split(' ')[4]) === place)
}

/**
 * Runs a file system call, retries it for a limited time after a temporary error, and converts a final error into a
 * `StorageError`.
 *
 * @param passing the error codes that are temporary, besides "too many open files"; see {@link NameRules}
 */
async function guarded<T>(path: string, call: () => Promise<T>, passing: readonly string[] = []): Promise<T> {
  const startedMs = performance.now()
  for (;;) {
    try {
      return await call()
    } catch (error) {
      const code = errorCode(error) ?? ''
      // These codes mean that too many files are open, in this process or on the machine. The condition is temporary
      // and the call has had no effect yet, so the call can be retried.
      const isFull = ['EMFILE', 'ENFILE'].includes(code)
      const waitMs = isFull ? descriptorWaitMs : passing.includes(code) ? heldFileWaitMs : 0
      if (performance.now() - startedMs >= waitMs) throw wrap(error, path)
      await setTimeout(pauseMs)
    }
  }
}

const descriptorWaitMs = 30_000
const heldFileWaitMs = 5_000
const pauseMs = 20

function wrap(error: unknown, path: string): StorageError {
  const code = errorCode(error)
  const text = error instanceof Error ? error.message : String(error)
  if (code === 'ENOENT') return new StorageError('NOT_FOUND', `${path} does not exist`, { cause: error })
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    return new StorageError('DISK_FULL', say('diskFull', { path }), { cause: error })
  }
  return new StorageError('IO', `${path}: ${text}`, { cause: error })
}
