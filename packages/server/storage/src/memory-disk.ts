import type { Disk, DiskFile } from './disk.ts'
import { parentOf } from './disk.ts'
import { StorageError } from './errors.ts'

const sectorSize = 512

/**
 * The description of one operation on the simulated disk, as the hooks `before` and `schedule` receive it. `mutates` is
 * false for reads.
 */
export interface DiskCall {
  readonly number: number
  readonly operation:
    | 'open'
    | 'read'
    | 'list'
    | 'write'
    | 'sync'
    | 'rename'
    | 'remove'
    | 'makeDirectory'
    | 'syncDirectory'
    | 'preallocate'
  readonly path: string
  readonly mutates: boolean
  readonly position?: number
  readonly size?: number
}

export interface MemoryDiskOptions {
  /** The capacity of the simulated disk: the limit on the total bytes of all files. */
  readonly capacity?: number
  /**
   * A source of random numbers from 0 up to 1, which decide which unsynced data survives a simulated crash. Without it,
   * a crash loses all data that is not durable.
   */
  readonly random?: () => number
  /**
   * If true, the disk imitates NTFS: all creations, renames and deletions of files are kept in one order, and a crash
   * loses only the latest ones. `syncDirectory` then has no effect. Instead, syncing a file makes all such changes
   * durable, up to the last change of that file's own name.
   */
  readonly namesInOrder?: boolean
  /**
   * A hook that decides when a disk operation completes, by calling `finish`. A simulator adds its latency in this
   * hook. By default, the operation completes in a microtask.
   */
  readonly schedule?: (call: DiskCall, finish: () => void) => void
  /** A hook that runs before each disk operation. If the hook throws, the operation fails with that error. */
  readonly before?: (call: DiskCall) => void
}

interface Inode {
  current: Buffer
  durable: Buffer
}

/**
 * The state of all file and folder names after one creation, rename or deletion. `changed` holds the files that got a
 * new name in that operation.
 */
interface NameChange {
  readonly names: ReadonlyMap<string, Inode>
  readonly folders: ReadonlySet<string>
  readonly changed: ReadonlySet<Inode>
}

interface InFlight {
  readonly inode: Inode
  readonly data: Buffer
  readonly position: number
}

/**
 * A simulated disk in memory, on which `crash` discards data that was not synced.
 *
 * Each file has its current bytes and its durable bytes; each file name is current, durable, or both. A crash restores
 * the durable state. A write that was in progress is lost, kept, or kept only in some of its 512-byte sectors, as
 * `random` decides.
 */
export class MemoryDisk implements Disk {
  /** The number of mutating disk operations so far. The simulated power fails when this number reaches `crashAt`. */
  mutations = 0
  /**
   * The number (counted from 1) of the mutating disk operation during which the simulated power fails. That operation
   * and all later ones reject with CRASHED.
   */
  crashAt = Number.POSITIVE_INFINITY
  capacity: number
  before: ((call: DiskCall) => void) | undefined
  /** The path of a folder that cannot be renamed, to simulate a mount point. */
  fixed: string | undefined
  #calls = 0
  #names = new Map<string, Inode>()
  #durableNames = new Map<string, Inode>()
  #folders = new Set<string>(['.', '/'])
  #inFlight = new Set<InFlight>()
  #generation = 0
  #down = false
  readonly #random: (() => number) | undefined
  readonly #schedule: (call: DiskCall, finish: () => void) => void
  /**
   * The history of the file names, used only with `namesInOrder`. The first item is the durable state, and each further
   * item is the state after a change that a crash may still undo.
   */
  #changes: NameChange[] | undefined

  constructor(options: MemoryDiskOptions = {}) {
    if (options.namesInOrder) this.#changes = [this.#changeBy(new Set())]
    this.capacity = options.capacity ?? Number.POSITIVE_INFINITY
    this.before = options.before
    this.#random = options.random
    this.#schedule = options.schedule ?? ((_call, finish) => queueMicrotask(finish))
  }

  /**
   * Simulates a power failure and a restart: data that was not durable may be lost, and open file handles become
   * invalid.
   */
  crash(): void {
    for (const write of this.#inFlight) this.#tear(write)
    this.#inFlight.clear()
    if (this.#changes !== undefined) this.#loseLastNames(this.#changes)
    else if (this.#random === undefined || this.#random() >= 0.5) this.#names = new Map(this.#durableNames)
    for (const inode of this.#names.values()) inode.current = Buffer.from(inode.durable)
    this.#durableNames = new Map(this.#names)
    for (const path of this.#names.keys()) this.#foldersAbove(path)
    this.#generation++
    this.#down = false
    this.crashAt = Number.POSITIVE_INFINITY
  }

  /** Returns a copy of the current bytes of every file, by path, including bytes that are not durable yet. */
  files(): Map<string, Buffer> {
    return new Map([...this.#names].map(([path, inode]) => [path, Buffer.from(inode.current)]))
  }

  /**
   * Puts a durable file on the disk, or deletes the file if `bytes` is undefined, without any simulated fault. Tests
   * use this method to set up damaged files and old copies.
   */
  plant(path: string, bytes: Uint8Array | undefined): void {
    this.#names.delete(path)
    this.#durableNames.delete(path)
    if (bytes !== undefined) {
      this.#foldersAbove(path)
      const inode = { current: Buffer.from(bytes), durable: Buffer.from(bytes) }
      this.#names.set(path, inode)
      this.#durableNames.set(path, inode)
    }
    if (this.#changes !== undefined) this.#changes = [this.#changeBy(new Set())]
  }

  /** Returns a new simulated disk with a copy of this disk's durable content. */
  clone(options: MemoryDiskOptions = {}): MemoryDisk {
    const copy = new MemoryDisk(options)
    copy.fixed = this.fixed
    for (const folder of this.#folders) copy.#folders.add(folder)
    for (const [path, inode] of this.#durableNames) copy.plant(path, inode.durable)
    return copy
  }

  async open(path: string, options: { durable: boolean; create?: boolean }): Promise<DiskFile> {
    const missing = !this.#names.has(path)
    await this.#call({ operation: 'open', path, mutates: missing && options.create === true }, () => {
      if (!missing) return
      if (!options.create || !this.#folders.has(parentOf(path))) throw notFound(path)
      this.#names.set(path, { current: Buffer.alloc(0), durable: Buffer.alloc(0) })
    })
    const inode = this.#names.get(path)
    if (inode === undefined) throw notFound(path)
    const generation = this.#generation
    let closed = false
    const check = () => {
      if (closed) throw new StorageError('CLOSED', `${path} is closed`)
      if (generation !== this.#generation) throw crashed(path)
    }
    return {
      write: async (data, position) => {
        check()
        await this.#write(path, inode, data, position, options.durable)
      },
      sync: async () => {
        check()
        await this.#call({ operation: 'sync', path, mutates: true }, () => {
          inode.durable = Buffer.from(inode.current)
          this.#keepNamesUntil(inode)
        })
      },
      close: async () => {
        closed = true
      },
    }
  }

  async read(path: string, part?: { position: number; length: number }): Promise<Buffer> {
    await this.#call({ operation: 'read', path, mutates: false }, () => {})
    const inode = this.#names.get(path)
    if (inode === undefined) throw notFound(path)
    return Buffer.from(
      part === undefined ? inode.current : inode.current.subarray(part.position, part.position + part.length),
    )
  }

  async list(path: string): Promise<string[]> {
    await this.#call({ operation: 'list', path, mutates: false }, () => {})
    if (!this.#folders.has(path)) throw notFound(path)
    const names = new Set<string>()
    for (const known of [...this.#names.keys(), ...this.#folders]) {
      if (known.startsWith(`${path}/`)) names.add(known.slice(path.length + 1).split('/')[0]!)
    }
    return [...names].sort()
  }

  async exists(path: string): Promise<boolean> {
    await this.#call({ operation: 'read', path, mutates: false }, () => {})
    return this.#names.has(path) || this.#folders.has(path)
  }

  async size(path: string): Promise<number> {
    await this.#call({ operation: 'read', path, mutates: false }, () => {})
    const inode = this.#names.get(path)
    if (inode === undefined) throw notFound(path)
    return inode.current.length
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#call({ operation: 'rename', path: from, mutates: true }, () => {
      if (!this.#names.has(from) && !this.#folders.has(from)) throw notFound(from)
      if (from === this.fixed) throw new StorageError('IO', `${from}: EBUSY: resource busy or locked, rename`)
      const moved = (path: string) =>
        path === from ? to : path.startsWith(`${from}/`) ? to + path.slice(from.length) : undefined
      if (!this.#folders.has(from)) {
        const inode = this.#names.get(from)!
        this.#names.delete(from)
        this.#names.set(to, inode)
        return
      }
      // Move the folder with all its content, whether durable or not. The simulation treats the folder's new name as
      // durable at once.
      for (const folder of [...this.#folders]) {
        const target = moved(folder)
        if (target === undefined) continue
        this.#folders.delete(folder)
        this.#folders.add(target)
      }
      for (const names of [this.#names, this.#durableNames]) {
        for (const [path, inode] of [...names]) {
          const target = moved(path)
          if (target === undefined) continue
          names.delete(path)
          names.set(target, inode)
        }
      }
    })
  }

  async isFixed(path: string): Promise<boolean> {
    return path === this.fixed
  }

  async remove(path: string): Promise<void> {
    await this.#call({ operation: 'remove', path, mutates: true }, () => {
      for (const known of [...this.#names.keys()]) {
        if (known === path || known.startsWith(`${path}/`)) this.#names.delete(known)
      }
      for (const known of [...this.#folders]) {
        if (known === path || known.startsWith(`${path}/`)) this.#folders.delete(known)
      }
    })
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#call({ operation: 'makeDirectory', path, mutates: true }, () => {
      for (let folder = path; !this.#folders.has(folder); folder = parentOf(folder)) this.#folders.add(folder)
    })
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#call({ operation: 'syncDirectory', path, mutates: true }, () => this.#syncNames(path))
  }

  async preallocate(path: string, size: number): Promise<void> {
    await this.#call({ operation: 'preallocate', path, mutates: true, size }, () => {
      if (!this.#folders.has(parentOf(path))) throw notFound(path)
      if (this.#used() + size > this.capacity) throw full(path)
      const inode = { current: Buffer.alloc(size), durable: Buffer.alloc(size) }
      this.#names.set(path, inode)
      this.#noteNames()
      this.#keepNamesUntil(inode)
      this.#syncNames(parentOf(path))
    })
  }

  async freeSpace(): Promise<number> {
    return Math.max(0, this.capacity - this.#used())
  }

  async #write(path: string, inode: Inode, data: Uint8Array, position: number, durable: boolean) {
    const write: InFlight = { inode, data: Buffer.from(data), position }
    const end = position + data.length
    const call = { operation: 'write' as const, path, mutates: true, position, size: data.length }
    if (durable) this.#inFlight.add(write)
    try {
      await this.#call(call, () => {
        if (end > inode.current.length && this.#used() + end - inode.current.length > this.capacity) {
          throw full(path)
        }
        inode.current = overwritten(inode.current, write.data, position)
        if (!durable) return
        inode.durable = overwritten(inode.durable, write.data, position)
        this.#keepNamesUntil(inode)
      })
      this.#inFlight.delete(write)
    } catch (error) {
      // After a simulated power failure, keep the write in the in-flight set, because `crash` must still decide which
      // of its sectors reached the disk.
      if (!this.#down) this.#inFlight.delete(write)
      throw error
    }
  }

  async #call(about: Omit<DiskCall, 'number'>, effect: () => void): Promise<void> {
    if (this.#down) throw crashed(about.path)
    const call = { ...about, number: ++this.#calls }
    if (about.mutates && ++this.mutations >= this.crashAt) {
      this.#down = true
      throw crashed(about.path)
    }
    this.before?.(call)
    const generation = this.#generation
    await new Promise<void>((done) => this.#schedule(call, done))
    if (this.#down || generation !== this.#generation) throw crashed(about.path)
    effect()
    if (['open', 'rename', 'remove'].includes(about.operation)) this.#noteNames()
  }

  #noteNames(): void {
    const before = this.#changes?.at(-1)
    if (before === undefined) return
    const named = new Map([...before.names].map(([path, inode]) => [inode, path]))
    // Compare only the last part of each path, because moving a folder does not count as renaming the files in it.
    const ownName = (path: string | undefined) => path?.slice(path.lastIndexOf('/'))
    const moved = [...this.#names].filter(([path, inode]) => named.get(inode) !== path)
    const changed = new Set(
      moved.filter(([path, inode]) => ownName(named.get(inode)) !== ownName(path)).map(([, inode]) => inode),
    )
    if (moved.length > 0 || before.names.size !== this.#names.size) {
      this.#changes!.push(this.#changeBy(changed))
    }
  }

  #changeBy(changed: ReadonlySet<Inode>): NameChange {
    return { names: new Map(this.#names), folders: new Set(this.#folders), changed }
  }

  #keepNamesUntil(inode: Inode): void {
    const last = this.#changes?.findLastIndex(({ changed }) => changed.has(inode)) ?? 0
    if (last > 0) this.#changes!.splice(0, last)
  }

  #loseLastNames(changes: readonly NameChange[]): void {
    const { names, folders } = changes[Math.floor((this.#random?.() ?? 0) * changes.length)]!
    this.#names = new Map(names)
    this.#folders = new Set(folders)
    this.#changes = [this.#changeBy(new Set())]
  }

  #tear(write: InFlight): void {
    const random = this.#random
    if (random === undefined) return
    const fate = random()
    if (fate < 0.25) return
    const end = write.position + write.data.length
    for (let at = write.position; at < end;) {
      const next = Math.min(end, (Math.floor(at / sectorSize) + 1) * sectorSize)
      if (fate > 0.75 || random() < 0.5) {
        const piece = write.data.subarray(at - write.position, next - write.position)
        // Keep the sector only if it lies within the file's durable size. An interrupted write never makes a file
        // longer, because the size is metadata.
        if (next <= write.inode.durable.length) piece.copy(write.inode.durable, at)
      }
      at = next
    }
  }

  #syncNames(folder: string): void {
    for (const path of [...this.#durableNames.keys()]) {
      if (parentOf(path) === folder && !this.#names.has(path)) this.#durableNames.delete(path)
    }
    for (const [path, inode] of this.#names)
      if (parentOf(path) === folder) this.#durableNames.set(path, inode)
    // Make the deletion of subfolders durable too: drop the durable names of the files that were in them.
    for (const path of [...this.#durableNames.keys()]) {
      if (path.startsWith(`${folder}/`) && !this.#names.has(path) && !this.#folders.has(parentOf(path))) {
        this.#durableNames.delete(path)
      }
    }
  }

  #foldersAbove(path: string): void {
    for (let folder = parentOf(path); !this.#folders.has(folder); folder = parentOf(folder)) {
      this.#folders.add(folder)
    }
  }

  #used(): number {
    let used = 0
    for (const inode of new Set(this.#names.values())) used += inode.current.length
    return used
  }
}

function overwritten(bytes: Buffer, data: Buffer, position: number): Buffer {
  const end = position + data.length
  let target = bytes
  if (end > bytes.length) {
    target = Buffer.alloc(end)
    bytes.copy(target)
  }
  data.copy(target, position)
  return target
}

function notFound(path: string): StorageError {
  return new StorageError('NOT_FOUND', `${path} does not exist`)
}

function crashed(path: string): StorageError {
  return new StorageError('CRASHED', `${path}: the power failed`)
}

function full(path: string): StorageError {
  return new StorageError('DISK_FULL', `${path}: the disk is full`)
}
