import type { RequestOf } from '@tranca/protocol'
import { Core, type Sink } from '../core.ts'
import type { ClientRow } from '../credential/client.ts'
import { checkState } from '../invariants.ts'
import { finishJobs } from '../job/run.ts'
import { takeOver } from '../license/take-over.ts'
import { defaultLimits } from '../limits.ts'
import { restoreRows } from '../restore.ts'
import type { RowEntry } from '../rows.ts'
import { closeSession } from '../session/close.ts'
import { State } from '../state.ts'
import { rowsOf } from '../tables.ts'
import { holdNumbers } from './hold.ts'
import { noteInterruption } from './interruptions.ts'
import { JUMPS, jumpCounters } from './jumps.ts'

/** The parameters of a restore of the cluster. */
export interface Restoration {
  /**
   * The name of the new incarnation (life of the cluster between two restores). It must differ from the name in the
   * state that is restored.
   */
  readonly incarnation: string
  /**
   * The time of the restore from `restoreSecond`, from which tokens and ids are derived. If it is absent, they jump by
   * a fixed amount, so two restores of one state give the same values.
   */
  readonly second?: number
  /**
   * The index and term of the last log entry that the restored state includes. They are at least those stored in the
   * ledger's rows.
   */
  readonly index: number
  readonly term: number
  readonly wallMs: number
  /**
   * True if the state is restored into another cluster, such as a test cluster. That copy does not act for the original
   * at the vendor's license service.
   */
  readonly isCopy?: boolean
  /** The name of the person who runs the restore. */
  readonly by: string
  /**
   * The revocations of clients that are newer than the restored state, by client name, as `laterRevocations` returns
   * them.
   */
  readonly revocations?: ReadonlyMap<string, ClientRow> | undefined
  /** The members of the cluster after the restore. */
  readonly members: readonly Omit<RequestOf<'member.set'>, 'op'>[]
}

export interface Restored {
  readonly rows: readonly RowEntry[]
  /** The index and term at which the restored cluster's log begins. */
  readonly index: number
  readonly term: number
  /**
   * The number of sessions that the restore has ended, and the number of counters that are held (stopped until an
   * administrator releases them).
   */
  readonly sessions: number
  readonly held: number
}

/**
 * Returns the first state of a restored cluster. The input may be older than the state that clients saw, so
 * acknowledged log entries may be lost. Therefore:
 *
 * - All sessions end, and release everything that they hold.
 * - Fencing tokens, session ids, order numbers, revisions, member ids and the version of the license rules jump above
 *   every value that the lost entries may have given out.
 * - Each counter is held (stopped) until an administrator releases it. This also applies to counters that do not exist
 *   yet, because they may have begun in the lost entries.
 * - Numbers that were reserved or rolled back are not issued again, because a lost entry may have confirmed them. They
 *   become gaps of kind `lost`, or numbers in doubt if they were reserved for a database transaction.
 * - Numbers in doubt stay in doubt, but never become free, for the same reason.
 * - License units that another cluster has lent are given up. They were lent to the cluster from before the restore,
 *   which may still run.
 * - Clients that were revoked later stay revoked, if `restoration.revocations` lists them.
 * - The members are replaced. A member with the same id and name as before keeps only its `place`, `witness` and
 *   `preferred` settings.
 *
 * The result depends only on the arguments.
 */
export function restored(rows: Iterable<RowEntry>, restoration: Restoration): Restored {
  const { incarnation, wallMs, by, members } = restoration
  const core = new Core(silentSink, defaultLimits)
  const state = new State(core, takeOver)
  restoreRows(state, rows)
  const index = restoration.index + 1
  const sessions = [...state.sessions.table.values()]
  core.advance({ index, term: restoration.term, timeMs: core.timeMs, wallMs })
  noteInterruption(core)
  jumpCounters(state, restoration)
  core.term = restoration.term + JUMPS.term
  const before = core.incarnation
  core.incarnation = incarnation
  for (const session of sessions) closeSession(state, session)
  state.waiters.settle()
  for (const [name, row] of restoration.revocations ?? []) state.credentials.set(name, row)
  state.history.restored(before, restoration)
  holdNumbers(state, { index: restoration.index, wallMs, by })
  finishJobs(state)
  state.licenses.delegated.giveUpAll(0, 0)
  if (restoration.isCopy === true) {
    state.activation.end('copied')
    // Drop the key that signs marks (the records of progress that clients keep). The copy then gets a new key, so
    // neither cluster accepts the marks of the other.
    core.lineage = undefined
  }
  const former = state.members.list()
  for (const { id } of former) state.members.remove(id, wallMs, by)
  for (const member of members) state.members.set(member, by)
  for (const { id, name, place, witness, preferred = false } of former) {
    const member = state.members.table.get(id)
    if (member?.name === name) Object.assign(member, { place, witness, preferred })
  }
  checkState(state)
  return {
    rows: [...rowsOf(state)].map((row) => ({ key: row.rowKey(), value: row.rowValue() })),
    index,
    term: core.term,
    sessions: sessions.length,
    held: state.sequences.held,
  }
}

const silentSink: Sink = { answer: () => {}, event: () => {} }
