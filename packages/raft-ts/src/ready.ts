import type { Raft } from './raft.ts'
import {
  APPEND_THREAD,
  APPLY_THREAD,
  type Entry,
  type HardState,
  type Message,
  NONE,
  type ReadState,
  type Snapshot,
  type SoftState,
  type StorageAppend,
  type StorageAppendResponse,
  type StorageApply,
  type StorageApplyResponse,
} from './types.ts'

/**
 * The work that the caller of a Raft node must do next. Without `asyncStorageWrites`, use this order: send `messages`;
 * write `hardState`, `entries` and `snapshot` (durably if `mustSync`); send `messagesAfterAppend`; apply `snapshot`,
 * then `committedEntries`; call `advance`.
 *
 * With `asyncStorageWrites`, `messages` contains all the work, including the messages to the storage threads. The other
 * fields repeat that work and need no handling, except `softState` and `readStates`.
 */
export interface Ready {
  /** The node's leader and role, if either has changed since the last `Ready`; otherwise undefined. */
  readonly softState: SoftState | undefined
  /** The term, vote and commit index to store, if any has changed since the last `Ready`; otherwise undefined. */
  readonly hardState: HardState | undefined
  /** The confirmed linearizable reads. The caller may serve each read once its `index` is applied. */
  readonly readStates: readonly ReadState[]
  /** The entries to write to the log. They must be written before `messagesAfterAppend` are sent. */
  readonly entries: readonly Entry[]
  readonly snapshot: Snapshot | undefined
  /** The committed entries that the caller must apply to the state machine, in order. */
  readonly committedEntries: readonly Entry[]
  /** The messages that the caller may send at once, while the disk write is still in progress. */
  readonly messages: readonly Message[]
  /**
   * The messages that the caller may send only after the disk write is durable. The list is empty with
   * `asyncStorageWrites`.
   */
  readonly messagesAfterAppend: readonly Message[]
  /**
   * True if the hard state and the entries must be synced to disk. False if at most the commit index has changed, which
   * may wait for the next synced write. The flag does not apply to `snapshot`, which must always be durable.
   */
  readonly mustSync: boolean
}

/**
 * Returns true if the append thread needs a `storageAppend` message: there is something to store, or some messages must
 * wait for an earlier write to finish.
 */
export function needsStorageAppend(raft: Raft, ready: Ready): boolean {
  return (
    ready.entries.length > 0 ||
    ready.hardState !== undefined ||
    ready.snapshot !== undefined ||
    raft.messagesAfterAppend.length > 0
  )
}

/**
 * Returns true if storage must acknowledge this write to the node: the write has a snapshot, or some entries are not
 * yet known to be durable. Entries of an earlier `Ready` count too. If the term has changed since then, their own
 * acknowledgment is dropped as stale (the ABA problem), and the new acknowledgment replaces it.
 */
export function needsStorageAppendResponse(raft: Raft, ready: Ready): boolean {
  return raft.log.unstable.entries.length > 0 || ready.snapshot !== undefined
}

export function storageAppend(raft: Raft, ready: Ready): StorageAppend {
  const responses: Message[] = raft.messagesAfterAppend
  // Put the storage acknowledgment last, after the node's append responses to itself. The entries that those responses
  // commit are then still in memory when they are applied.
  if (needsStorageAppendResponse(raft, ready)) responses.push(storageAppendResponse(raft, ready))
  return {
    type: 'storageAppend',
    from: raft.id,
    to: APPEND_THREAD,
    term: ready.hardState?.term ?? 0,
    hardState: ready.hardState,
    entries: ready.entries,
    snapshot: ready.snapshot,
    responses,
  }
}

export function storageAppendResponse(raft: Raft, ready: Ready): StorageAppendResponse {
  const hasEntries = raft.log.unstable.entries.length > 0
  return {
    type: 'storageAppendResponse',
    from: APPEND_THREAD,
    to: raft.id,
    term: raft.term,
    index: hasEntries ? raft.log.lastIndex() : 0,
    logTerm: hasEntries ? raft.log.lastTerm() : 0,
    snapshot: ready.snapshot,
  }
}

export function storageApply(raft: Raft, entries: readonly Entry[]): StorageApply {
  const responses = [storageApplyResponse(raft, entries)]
  return { type: 'storageApply', from: raft.id, to: APPLY_THREAD, term: 0, entries, responses }
}

function storageApplyResponse(raft: Raft, entries: readonly Entry[]): StorageApplyResponse {
  return { type: 'storageApplyResponse', from: APPLY_THREAD, to: raft.id, term: 0, entries }
}

export function isEmptyHardState(state: HardState): boolean {
  return state.term === 0 && state.vote === NONE && state.commit === 0
}
