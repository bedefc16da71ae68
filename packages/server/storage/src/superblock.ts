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
 * The record of when and why a node began to take part without a vote. `at` is the value of the node's start counter at
 * that time. `as` is the reason: its data directory was created empty (`new`), was emptied by a repair (`repaired`), or
 * has less data than the other members have recorded for it (`less`).
 */
export interface Joined {
  readonly at: number
  readonly as: 'new' | 'repaired' | 'less'
}

export interface SuperblockState {
  readonly clusterId: string
  readonly nodeId: string
  /**
   * The random id that a data directory gets when it is created. A directory that was wiped and created again has a
   * different id.
   */
  readonly directoryId: string
  /**
   * The number of times that a node has started with this data directory. Each start increments it durably, before it
   * writes anything else.
   */
  readonly starts: number
  /** True while a node that has lost data takes part without a vote, until it has caught up. */
  readonly rejoining: boolean
  /** When and why the node last began to take part without a vote. `at` is 0 if that has never happened. */
  readonly joined: Joined
  /**
   * The pairs of node id and data directory id of the members with which this node created the cluster. The list is
   * empty if this directory was not one of the founders.
   */
  readonly founding: readonly (readonly [number, string])[]
  readonly log: LogEvidence
  /**
   * The folder of the current ledger, and the log position of the snapshot or initial state from which that folder was
   * created.
   */
  readonly ledger: {
    readonly folder: string
    readonly baseIndex: number
    readonly baseTerm: number
    readonly baseSum: number
  }
  /** The log index of the last checkpoint that is known to be durable. */
  readonly checkpoint: number
  /**
   * The members whose logs have diverged from this node's log. The log of member `id` differs at `index`, and possibly
   * earlier.
   */
  readonly forks: readonly { readonly id: number; readonly index: number }[]
  /**
   * The id of a newer incarnation of the cluster (one created by a later restore) with which this node has had contact.
   * If set, the node must not start again with this data directory.
   */
  readonly supersededBy?: string
  /**
   * The latest wall-clock time, as far as reported to this node, at which members from before a restore were still
   * serving clients.
   */
  readonly oldServedMs?: number
  /** True if the node was shut down cleanly. */
  readonly clean: boolean
}

/*
 * The superblock is the metadata file of a data directory. It has a fixed size, and holds two copies (slots) of the
 * same state. Every update durably writes the first copy and then the second, and is complete only after both. So a
 * crash damages at most one copy, and the other copy has at least the last completed update. Later damage to one copy
 * cannot lose a completed update either.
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
  #lastWrite: Promise<void> = Promise.resolve()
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

  /**
   * Creates the superblock (the metadata file) of a new data directory. The file is written under a temporary name and
   * then renamed, so it appears complete or not at all.
   */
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

  /** The stored metadata with all requested updates applied, including updates that are not durable yet. */
  get state(): SuperblockState {
    return this.#state
  }

  get failure(): StorageError | undefined {
    return this.#failure
  }

  /**
   * Applies `change` to the stored metadata, and resolves when both copies in the file are durable. Updates are written
   * in order. After a failed write, all later updates reject too. If the new state is too large for the file, the call
   * rejects with LIMIT and changes nothing.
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
    const done = this.#lastWrite.then(() => this.#write(slot))
    this.#lastWrite = done.catch(() => {})
    return done
  }

  async close(): Promise<void> {
    await this.#lastWrite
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
  /**
   * The format version of the whole data directory. `state` always has the fields of the current format, even for an
   * older directory.
   */
  readonly format: Format
  /**
   * The problems found in one of the two copies in the superblock file: the copy is damaged, or older than the other.
   * The next update repairs the copy.
   */
  readonly problems: readonly { offset: number; text: string }[]
}

/**
 * Reads a data directory's superblock (its metadata file), and returns the newer valid one of the two copies in the
 * file. Returns undefined if the file does not exist. Throws if both copies are damaged.
 */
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

/**
 * Checks that a data directory belongs to the cluster and the node given in `owner`.
 * @throws StorageRefusal WRONG_CLUSTER, WRONG_NODE
 */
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
