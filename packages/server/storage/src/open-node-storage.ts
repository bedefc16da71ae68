import { Buffer } from 'node:buffer'
import type { Context } from './directory.ts'
import { createDirectory, emptyLogStart, ledgerNumber, logFolder } from './directory.ts'
import type { Disk } from './disk.ts'
import { DurableLog } from './durable-log.ts'
import { StorageRefusal } from './errors.ts'
import { currentFormat } from './format.ts'
import { checkLogAgainstLedger } from './join-log.ts'
import { LedgerStore } from './ledger-store.ts'
import { levelStores } from './level-stores.ts'
import type { StorageLimits } from './limits.ts'
import { idSizeMax, resolveLimits } from './limits.ts'
import { NodeStorage, snapshotOf } from './node-storage.ts'
import { permissionRefusal } from './permission.ts'
import { finishReplacement, removeRemains } from './replace-directory.ts'
import type { Stores } from './stores.ts'
import { mustBelongTo, readSuperblock, Superblock } from './superblock.ts'
import { systemDisk } from './system-disk.ts'
import type { ConfState, Entry, IndexTerm, Row } from './types.ts'
import { upgradeDirectory } from './upgrade-directory.ts'
import { ownerOf } from './wal/layout.ts'
import type { LogEvidence, LogState } from './wal/read-log.ts'
import { cleanEnd, readLog } from './wal/read-log.ts'
import { segmentName } from './wal/segment-header.ts'

export interface OpenNodeStorageOptions {
  readonly directory: string
  readonly clusterId: string
  readonly nodeId: string
  /** The unique id to give to a newly created data directory. By default, a random id is generated. */
  readonly directoryId?: string
  /** The file access to use. The default is the machine's real disk. */
  readonly disk?: Disk
  /** The key-value store implementation for the ledger's rows. The default is LevelDB. */
  readonly stores?: Stores
  readonly limits?: Partial<StorageLimits>
  /**
   * The log position and the members with which a new data directory begins. The option is ignored if the directory
   * exists. The default is index 0 without members.
   *
   * All founding members of a cluster begin after the same index above 0. So a member that joins later gets a snapshot,
   * which lists the founding members, instead of replaying a log that does not list them.
   */
  readonly initial?: IndexTerm & { readonly confState: ConfState }
  /**
   * A callback that receives each ledger row while the checkpoint is read. Without it, the rows are collected in
   * `NodeStorage.rows`.
   */
  readonly onRow?: (row: Row) => void
  /**
   * Converts each log entry when a data directory of format 1 is upgraded, before it is opened. The members' running
   * log checksums agree only if the data of the converted entries begins with `format1Mark`. By default, the entries
   * are kept unchanged.
   */
  readonly convertEntry?: (entry: Entry) => Entry
}

/**
 * Opens or creates a node's data directory. The function recovers all acknowledged data, or throws a `StorageRefusal`
 * whose message says what was found and what to do.
 */
export async function openNodeStorage(options: OpenNodeStorageOptions): Promise<NodeStorage> {
  const limits = resolveLimits(options.limits)
  for (const [name, id] of Object.entries({ clusterId: options.clusterId, nodeId: options.nodeId })) {
    const size = Buffer.byteLength(id)
    if (size === 0 || size > idSizeMax)
      throw new RangeError(`${name} has ${size} bytes, expected 1 to ${idSizeMax}`)
  }
  const context: Context = {
    directory: options.directory,
    clusterId: options.clusterId,
    nodeId: options.nodeId,
    directoryId: options.directoryId,
    disk: options.disk ?? systemDisk('.'),
    stores: options.stores ?? levelStores('.'),
    limits,
  }
  try {
    return await openOrCreate(context, options)
  } catch (error) {
    throw permissionRefusal(error, options.directory) ?? error
  }
}

async function openOrCreate(context: Context, options: OpenNodeStorageOptions): Promise<NodeStorage> {
  const rows: Row[] = []
  const onRow = options.onRow ?? ((row: Row) => rows.push(row))
  await finishReplacement(context.disk, context.directory)
  const found = await readSuperblock(context.disk, context.directory)
  const isNew = found === undefined
  const notes = isNew || found.format === currentFormat ? [] : [await upgrade(context, options)]
  const created = isNew
    ? await createDirectory(
        context,
        { sum: 0, ...(options.initial ?? emptyLogStart) },
        { starts: 0, rejoining: false },
      )
    : undefined
  return openExisting(context, created, { isNew, notes }, rows, onRow)
}

/**
 * Converts a data directory of an older format to the current format. Returns a message about the conversion for the
 * node's diagnostic log.
 */
async function upgrade(
  context: Context,
  { convertEntry = (entry) => entry }: OpenNodeStorageOptions,
): Promise<string> {
  const { state: before, format } = await mustReadSuperblock(context)
  const open = (converted: Context) =>
    openExisting(converted, undefined, { isNew: false, notes: [] }, [], () => {})
  const aside = await upgradeDirectory(context, { before, convertEntry, open })
  return `the directory was converted from format ${format} to format ${currentFormat}; its old content is in ${aside}`
}

async function openExisting(
  context: Context,
  created: LedgerStore | undefined,
  { isNew, notes: earlierNotes }: { isNew: boolean; notes: readonly string[] },
  rows: Row[],
  onRow: (row: Row) => void,
): Promise<NodeStorage> {
  const { directory, disk, stores, limits } = context
  const seen = await mustReadSuperblock(context)
  const ledgerPath = `${directory}/${seen.state.ledger.folder}`
  // Open the ledger first, because its LevelDB lock protects the whole data directory. The other files are changed only
  // after the lock is held.
  const ledger = created ?? (await LedgerStore.load(stores, ledgerPath, limits, onRow))
  let superblock: Superblock | undefined
  try {
    const found = await mustReadSuperblock(context)
    if (found.sequence !== seen.sequence) {
      throw new StorageRefusal('LOCKED', 'another process was using the directory a moment ago', {
        file: directory,
      })
    }
    const log = `${directory}/${logFolder}`
    const owner = ownerOf(context.clusterId, context.nodeId)
    const read = await readLog({ disk, directory: log, owner, evidence: found.state.log })
    const behind = checkLogAgainstLedger(read, found.state, ledger.meta, log, ledgerPath)

    superblock = await Superblock.open(disk, directory, found)
    await superblock.update({
      starts: found.state.starts + 1,
      clean: false,
      checkpoint: ledger.meta.index,
      log: evidenceOf(read, found.state.log),
    })
    await removeLeftovers(context, found.state.ledger.folder, read)
    await cleanEnd(disk, log, read)

    const last = behind ? ledger.meta.index : read.tail.last.index
    const hardState = {
      ...read.hardState,
      // Clamp the stored commit index between the checkpoint's index and the end of the log. After a crash, the disk
      // may have a commit index without all of its entries, or a checkpoint without the matching commit index.
      commit: Math.max(Math.min(read.hardState.commit, last), ledger.meta.index),
    }
    const opened = superblock
    const raftLog = new DurableLog(
      {
        disk,
        directory: log,
        owner,
        limits,
        state: { ...read, hardState },
        witness: (evidence) => opened.update({ log: evidence }),
      },
      ledger.meta.confState,
    )
    raftLog.setSnapshot(snapshotOf(ledger.meta))
    await raftLog.open()
    if (behind) {
      const { index, term, sum } = ledger.meta
      await raftLog.append({ snapshot: { index, term, sum } })
    }
    const notes = [
      ...earlierNotes,
      ...found.problems.map((p) => `superblock, offset ${p.offset}: ${p.text}; repaired`),
    ]
    if (read.torn !== undefined) notes.push(`log: ${read.torn}; it was never acknowledged, so it was removed`)
    // Go on if the mode cannot be changed. The directory may be a volume that root owns and a group may write to.
    await disk
      .makePrivate?.(directory)
      .catch((error: Error) => notes.push(`other users may be able to read the directory: ${error.message}`))
    const recovered = { fromIndex: ledger.meta.index + 1, toIndex: last, notes }
    return new NodeStorage({ context, log: raftLog, ledger, superblock, isNew, recovered, rows })
  } catch (error) {
    await superblock?.close().catch(() => {})
    await ledger.close().catch(() => {})
    throw error
  }
}

async function mustReadSuperblock(context: Context) {
  const file = `${context.directory}/superblock`
  const found = await readSuperblock(context.disk, context.directory)
  if (found === undefined)
    throw new StorageRefusal('SUPERBLOCK_DAMAGED', 'the superblock is missing', { file })
  mustBelongTo(context, found.state, context.directory)
  return found
}

async function removeLeftovers(context: Context, current: string, read: LogState): Promise<void> {
  const { directory, disk, stores } = context
  for (const segment of read.leftovers) await disk.remove(`${directory}/${logFolder}/${segmentName(segment)}`)
  const names = await disk.list(directory)
  for (const name of names) {
    if (ledgerNumber(name) > 0 && name !== current) await stores.remove(`${directory}/${name}`)
  }
  await removeRemains(disk, stores, directory, names)
}

function evidenceOf(read: LogState, before: LogEvidence): LogEvidence {
  return {
    segment: before.segment,
    segmentSize: before.segmentSize,
    record: read.record,
    lastIndex: read.tail.last.index,
    lastTerm: read.tail.last.term,
    hardTerm: read.hardState.term,
  }
}
