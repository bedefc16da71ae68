import { Buffer } from 'node:buffer'
import { crc32 } from 'node:zlib'
import type { Disk, DiskFile } from './disk.ts'
import { parentOf } from './disk.ts'
import { errorCode, StorageError, StorageRefusal } from './errors.ts'
import { currentFormat, type Format } from './format.ts'
import { packer } from './packer.ts'
import { say } from './texts.ts'
import type { LogEvidence } from './wal/read-log.ts'

/**
 * Since which start a directory takes part without a vote, and why: it was created empty (`new`), it was emptied by a
 * repair (`repaired`), or it has less than others remember (`less`).
 */
export interface Joined {
  readonly at: number
  readonly as: 'new' | 'repaired' | 'less'
}

export interface SuperblockState {
  readonly clusterId: string
  readonly nodeId: string
  /** Random for each new directory: after a wipe, it is a different one. */
  readonly directoryId: string
  /** Raised durably at each start, before anything else. */
  readonly starts: number
  /** The node lost its disk and takes part without a vote until it has caught up. */
  readonly rejoining: boolean
  /** Data about the last time it began to join; `at` 0: never. */
  readonly joined: Joined
  /** The directories that founded the cluster together with this one, by node; empty if it did not found it. */
  readonly founding: readonly (readonly [number, string])[]
  readonly log: LogEvidence
  /** The ledger's folder, and the snapshot or first state from which it was created. */
  readonly ledger: {
    readonly folder: string
    readonly baseIndex: number
    readonly baseTerm: number
    readonly baseSum: number
  }
  /** Index of the last checkpoint that was known to be durable. */
  readonly checkpoint: number
  /** Members whose logs are another history: they differ from this index on, or earlier. */
  readonly forks: readonly { readonly id: number; readonly index: number }[]
  /** The later incarnation of the cluster that this node has met: it must not start again with this directory. */
  readonly supersededBy?: string
  /** The wall clock at which an earlier incarnation of the cluster served last, as far as this node has heard. */
  readonly oldServedMs?: number
  /** @deprecated No node reads it. */
  readonly peers?: Readonly<Record<string, { readonly starts: number; readonly lastIndex: number }>>
  /** The node was stopped in order. */
  readonly clean: boolean
}

/*
 * Two copies of one slot in a file of fixed size. Every update writes the first copy and then the second, each durably,
 * and only then is it done. So after a crash at most one copy is bad, and the other is the newest state that was ever
 * promised. And one damaged copy never hides a newer state.
 *
 *   slot := magic u32, crc u32 (of all that follows), version u32, sequence u48, length u32, state (msgpack)
 */
const slotSize = 8192
const magic = 0x54725362
const headerSize = 22
export const superblockName = 'superblock'

export class Superblock {
  readonly #file: DiskFile
  #state: SuperblockState
  #sequence: number
  #tail: Promise<void> = Promise.resolve()
  #failure: StorageError | undefined

  private constructor(file: DiskFile, state: SuperblockState, sequence: number) {
    this.#file = file
    this.#state = state
    this.#sequence = sequence
  }

  static async open(disk: Disk, directory: string, found: SuperblockFound): Promise<Superblock> {
    const file = await disk.open(`${directory}/${superblockName}`, { durable: true })
    return new Superblock(file, found.state, found.sequence)
  }

  /** Writes a first superblock; the file appears whole or not at all. */
  static async create(disk: Disk, directory: string, state: SuperblockState): Promise<SuperblockFound> {
    const path = `${directory}/${superblockName}`
    await disk.preallocate(`${path}.new`, 2 * slotSize)
    const file = await disk.open(`${path}.new`, { durable: true })
    try {
      const slot = encodeSlot(state, 1)
      await file.write(slot, 0)
      await file.write(slot, slotSize)
    } finally {
      await file.close()
    }
    await disk.rename(`${path}.new`, path)
    await disk.syncDirectory(parentOf(path))
    return { state, sequence: 1, format: currentFormat, problems: [] }
  }

  /** The state after all requested updates. */
  get state(): SuperblockState {
    return this.#state
  }

  get failure(): StorageError | undefined {
    return this.#failure
  }

  /**
   * Updates run in order; resolves when both copies are durable. A failure to write is final; a state that
   * does not fit rejects with LIMIT and changes nothing.
   */
  update(change: Partial<SuperblockState>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    const state = { ...this.#state, ...change }
    let slot: Buffer
    try {
      slot = encodeSlot(state, this.#sequence + 1)
    } catch (error) {
      return Promise.reject(error)
    }
    this.#state = state
    this.#sequence++
    const done = this.#tail.then(() => this.#write(slot))
    this.#tail = done.catch(() => {})
    return done
  }

  async close(): Promise<void> {
    await this.#tail
    this.#failure ??= new StorageError('CLOSED', 'the superblock is closed')
    await this.#file.close()
  }

  async #write(slot: Buffer): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    try {
      await this.#file.write(slot, 0)
      await this.#file.write(slot, slotSize)
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error)
      this.#failure = new StorageError('LOG_FAILED', `the superblock cannot be written: ${text}`, {
        cause: error,
      })
      throw this.#failure
    }
  }
}

export interface SuperblockFound {
  readonly state: SuperblockState
  readonly sequence: number
  /** Of the whole directory. `state` has today's fields in any case. */
  readonly format: Format
  /** A damaged or older copy; the next update repairs it. */
  readonly problems: readonly { offset: number; text: string }[]
}

/** Reads the newest good copy; `undefined` if there is no superblock. Refuses if both copies are bad. */
export async function readSuperblock(disk: Disk, directory: string): Promise<SuperblockFound | undefined> {
  const file = `${directory}/${superblockName}`
  let bytes: Buffer
  try {
    bytes = await disk.read(file)
  } catch (error) {
    if (errorCode(error) === 'NOT_FOUND') return undefined
    throw error
  }
  const problems: { offset: number; text: string }[] = []
  let best: Slot | undefined
  for (const offset of [0, slotSize]) {
    const slot = decodeSlot(bytes.subarray(offset, offset + slotSize))
    if (typeof slot === 'string') {
      problems.push({ offset, text: slot })
      continue
    }
    if ('version' in slot) {
      throw new StorageRefusal(
        'UNKNOWN_VERSION',
        `the directory is of format ${slot.version}, this version knows format ${currentFormat}`,
        {
          file,
          offset,
        },
      )
    }
    if (best === undefined || slot.sequence > best.sequence) best = slot
    else if (slot.sequence < best.sequence) problems.push({ offset, text: 'older than the other copy' })
  }
  if (best === undefined) {
    throw new StorageRefusal(
      'SUPERBLOCK_DAMAGED',
      `both copies are bad: ${problems[0]!.text}; ${problems[1]!.text}`,
      {
        file,
        offset: 0,
      },
    )
  }
  return { ...best, problems }
}

/** @throws StorageRefusal WRONG_CLUSTER, WRONG_NODE */
export function mustBelongTo(
  owner: Pick<SuperblockState, 'clusterId' | 'nodeId'>,
  { clusterId, nodeId }: SuperblockState,
  directory: string,
): void {
  const file = `${directory}/${superblockName}`
  if (clusterId !== owner.clusterId) {
    const text = say('otherCluster', { found: clusterId, own: owner.clusterId })
    throw new StorageRefusal('WRONG_CLUSTER', text, { file })
  }
  if (nodeId !== owner.nodeId) {
    const text = say('otherNode', { found: nodeId, own: owner.nodeId })
    throw new StorageRefusal('WRONG_NODE', text, { file })
  }
}

function encodeSlot(state: SuperblockState, sequence: number): Buffer {
  const body = packer.pack(state)
  if (headerSize + body.length > slotSize) {
    throw new StorageError(
      'LIMIT',
      `the superblock needs ${body.length} bytes, more than ${slotSize - headerSize}`,
    )
  }
  const slot = Buffer.alloc(slotSize)
  slot.writeUInt32BE(magic, 0)
  slot.writeUInt32BE(currentFormat, 8)
  slot.writeUIntBE(sequence, 12, 6)
  slot.writeUInt32BE(body.length, 18)
  body.copy(slot, headerSize)
  slot.writeUInt32BE(crc32(slot.subarray(8, headerSize + body.length)), 4)
  return slot
}

type Slot = Omit<SuperblockFound, 'problems'>

function decodeSlot(slot: Buffer): Slot | { version: number } | string {
  if (slot.length < headerSize) return `the copy is cut off after ${slot.length} bytes`
  const length = slot.readUInt32BE(18)
  if (slot.readUInt32BE(0) !== magic || length > slotSize - headerSize || headerSize + length > slot.length) {
    return 'the copy has no valid header'
  }
  if (slot.readUInt32BE(4) !== crc32(slot.subarray(8, headerSize + length))) {
    return 'the copy does not match its checksum'
  }
  const version = slot.readUInt32BE(8)
  if (version !== 1 && version !== currentFormat) return { version }
  const state = packer.unpack(slot.subarray(headerSize, headerSize + length)) as SuperblockState
  return {
    state: version === 1 ? fromFormat1(state) : state,
    sequence: slot.readUIntBE(12, 6),
    format: version,
  }
}

function fromFormat1(state: SuperblockState): SuperblockState {
  const ledger = { ...state.ledger, baseSum: 0 }
  return { ...state, directoryId: '', joined: { at: 0, as: 'new' }, founding: [], ledger, forks: [] }
}
