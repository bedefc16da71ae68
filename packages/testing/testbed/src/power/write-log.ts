import { closeSync, openSync, readSync, writeSync } from 'node:fs'
import type { Random } from '@tranca/tool'

/**
 * The log of QEMU's driver `blklogwrites`: a sector with the number of entries, then for each entry a sector with its
 * place and kind, and the written bytes behind it.
 */
const MAGIC = 0x6a736677736872n
const SECTOR = 512
const FLUSH = 1n
const DISCARD = 4n

interface Write {
  /** Place on the disk. */
  readonly to: number
  /** Place in the log; undefined: zeros. */
  readonly from: number | undefined
  readonly size: number
}

/** Writes until a flush has ended: from then on, the disk keeps them without power. */
type Flushed = readonly Write[]

/** How many entries the log has. */
export function entriesIn(log: string): number {
  const file = openSync(log, 'r')
  try {
    const head = Buffer.alloc(SECTOR)
    readSync(file, head, 0, SECTOR, 0)
    if (head.readBigUInt64LE(0) !== MAGIC) throw new Error(`${log} is no log of writes`)
    return Number(head.readBigUInt64LE(16))
  } finally {
    closeSync(file)
  }
}

/** The first entries of the log, cut after each flush. The last part is not flushed. */
export function readWrites(log: string, entries: number): readonly Flushed[] {
  const file = openSync(log, 'r')
  try {
    const head = Buffer.alloc(32)
    const parts: Write[][] = [[]]
    let at = SECTOR
    for (let entry = 0; entry < entries; entry++) {
      readSync(file, head, 0, head.length, at)
      const [sector, count, flags] = [0, 8, 16].map((place) => head.readBigUInt64LE(place)) as [
        bigint,
        bigint,
        bigint,
      ]
      const size = Number(count) * SECTOR
      const isDiscard = (flags & DISCARD) !== 0n
      // A flush of the system comes before the data of its own entry.
      if ((flags & FLUSH) !== 0n) parts.push([])
      const from = isDiscard ? undefined : at + SECTOR
      if (size > 0) parts.at(-1)!.push({ to: Number(sector) * SECTOR, from, size })
      at += SECTOR + (isDiscard ? 0 : size)
    }
    return parts
  } finally {
    closeSync(file)
  }
}

/**
 * Writes to a copy of the disk what is on it after a power cut: all that was flushed, and of the rest what chance
 * decides.
 */
export function replay(options: {
  readonly log: string
  readonly image: string
  readonly flushed: readonly Flushed[]
  readonly rest: Flushed
  readonly random: Random
}): void {
  const { flushed, rest, random } = options
  const log = openSync(options.log, 'r')
  const image = openSync(options.image, 'r+')
  try {
    const copy = ({ from, to, size }: Write): void => {
      const bytes = Buffer.alloc(size)
      if (from !== undefined) readSync(log, bytes, 0, size, from)
      writeSync(image, bytes, 0, size, to)
    }
    for (const write of flushed.flat()) copy(write)
    for (const write of rest) if (random.chance(0.5)) copy(write)
  } finally {
    closeSync(log)
    closeSync(image)
  }
}
