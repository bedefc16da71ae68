import { execFileSync } from 'node:child_process'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { type Command, command } from '../network/command.ts'
import { compileShim } from './shim.ts'

/** The smallest size that a node accepts, because an entry of 1 MiB must fit. */
export const SMALL_SEGMENT_SIZE = 2 * 1024 * 1024
/** Enough for some segments of the log and a ledger. A member needs more only after some time. */
const DISK_SIZE = '32m'
const BALLAST = 'ballast'
const PIECES = [1024 * 1024, 4096] as const

/**
 * The disks of the members. Each disk can hang, or fail in one sync: a preloaded library does this
 * (native/faulty-sync.c). Mounted disks can also become full.
 */
export class MemberDisks {
  readonly #folder: string
  readonly #library: string | undefined
  readonly #mounted: string[] = []

  private constructor(folder: string, library: string | undefined) {
    this.#folder = folder
    this.#library = library
  }

  /** @param kind `shim`: syncs can hang and fail; `small`: {@link mount} gives members small disks */
  static async make(kind: 'shim' | 'small', folder: string, run: Command = command): Promise<MemberDisks> {
    mkdirSync(folder, { recursive: true })
    return new MemberDisks(folder, kind === 'shim' ? await compileShim(run, folder) : undefined)
  }

  /** The beginning of a member's command line. */
  commandFor(member: string): readonly string[] {
    if (this.#library === undefined) return []
    return [
      'env',
      `LD_PRELOAD=${this.#library}`,
      `TRANCA_FAIL_SYNC=${this.#control(member)}`,
      `TRANCA_HANG_SYNC=${this.#hang(member)}`,
    ]
  }

  /** Mounts a small disk at an empty data directory. */
  mount(data: string): void {
    mkdirSync(data, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_SIZE}`, 'tmpfs', data])
    this.#mounted.push(data)
  }

  /** From now on, no sync of the member ends. */
  hang(member: string): void {
    writeFileSync(this.#hang(member), '')
  }

  /** From now on, each sync of the member takes so many milliseconds more. */
  slow(member: string, ms: number): void {
    // Written in one step, because without the number it would hang.
    writeFileSync(`${this.#hang(member)}.new`, String(ms))
    renameSync(`${this.#hang(member)}.new`, this.#hang(member))
  }

  /** The open syncs end, and new ones work normally. */
  goOn(member: string): void {
    rmSync(this.#hang(member), { force: true })
  }

  /** From now on, the member's sync after `count - 1` others fails. */
  failSync(member: string, count: number): void {
    rmSync(`${this.#control(member)}.said`, { force: true })
    // Written in one step, because the member may read it at any moment.
    writeFileSync(`${this.#control(member)}.new`, String(count))
    renameSync(`${this.#control(member)}.new`, this.#control(member))
  }

  /** The result: the files with a failed sync, and those that were synced again after it. */
  failures(member: string): { readonly failed: readonly string[]; readonly again: readonly string[] } {
    const file = `${this.#control(member)}.said`
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
    const after = (word: string) =>
      lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1))
    return { failed: after('failed'), again: after('again') }
  }

  /** Fills the disk completely. */
  fill(data: string): void {
    const file = openSync(join(data, BALLAST), 'a')
    try {
      for (const size of PIECES) {
        const piece = Buffer.alloc(size, 1)
        while (wrote(file, piece));
      }
    } finally {
      closeSync(file)
    }
  }

  /** Makes the disk free again. */
  free(data: string): void {
    rmSync(join(data, BALLAST), { force: true })
  }

  remove(): void {
    for (const data of this.#mounted.splice(0)) execFileSync('umount', ['--lazy', data])
  }

  #hang(member: string): string {
    return join(this.#folder, `hang-sync-${member}`)
  }

  #control(member: string): string {
    return join(this.#folder, `fail-sync-${member}`)
  }
}

function wrote(file: number, piece: Buffer): boolean {
  try {
    return writeSync(file, piece) > 0
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOSPC') return false
    throw error
  }
}
