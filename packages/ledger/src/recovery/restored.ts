import type { RequestOf } from '@tranca/protocol'
import { Core, type Sink } from '../core.ts'
import type { ClientRow } from '../credential/client.ts'
import { duties } from '../duties.ts'
import { checkState } from '../invariants.ts'
import { finishJobs } from '../job/run.ts'
import { REVOCATION_LEVEL } from '../levels.ts'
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

/** The facts with which a restored state begins. */
export interface Restoration {
  /** Another one than the state was of. */
  readonly incarnation: string
  /**
   * From `restoreSecond`. Without it the counters jump by a fixed distance, so that two restores of one state give the
   * same values.
   */
  readonly second?: number
  /** Last entry that the state includes, and its term; at least the ledger's own. */
  readonly index: number
  readonly term: number
  readonly wallMs: number
  /** Another cluster begins with this state: it does not speak for the original at the vendor's service. */
  readonly isCopy?: boolean
  /** Who restores. */
  readonly by: string
  /** From `laterRevocations`. */
  readonly revocations?: ReadonlyMap<string, ClientRow> | undefined
  /** The members from now on. */
  readonly members: readonly Omit<RequestOf<'member.set'>, 'op'>[]
}

export interface Restored {
  readonly rows: readonly RowEntry[]
  /** Where the new log begins. */
  readonly index: number
  readonly term: number
  /** Sessions that ended, and counters that are held. */
  readonly sessions: number
  readonly held: number
}

/**
 * The first state of a new incarnation of a cluster. It is made from a state that may be older than the one
 * that clients saw. Later entries may have been acknowledged and are lost. So:
 *
 * - sessions end, with everything that they hold;
 * - fencing tokens, session numbers, orders, revisions, member ids and the version of the license rules jump
 *   above every value that the lost entries may have given out;
 * - each counter is held until an administrator says which number is the last one in use. This also applies
 *   to counters that do not exist yet, because they may have begun in the lost entries;
 * - numbers that were reserved or had come back are not issued again, because a lost entry may have confirmed
 *   them. They are `lost` in the gap ledger;
 * - numbers in doubt stay in doubt, but never become free, for the same reason;
 * - units that another cluster has lent go back: it lent them to the incarnation before, which may still run;
 * - clients that were revoked later stay out, as far as that is known;
 * - the members are new ones, and keep only what was declared of them.
 *
 * A pure function of its arguments.
 */
export function restored(rows: Iterable<RowEntry>, restoration: Restoration): Restored {
  const { incarnation, wallMs, by, members } = restoration
  const core = new Core(nobody, defaultLimits)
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
  // The cluster had that level when it revoked them.
  if (restoration.revocations?.size)
    duties['level.raised'](state, { op: 'level.raised', level: REVOCATION_LEVEL })
  for (const [name, row] of restoration.revocations ?? []) state.credentials.set(name, row)
  state.history.restored(before, restoration)
  holdNumbers(state, { index: restoration.index, wallMs, by })
  finishJobs(state)
  state.licenses.delegated.giveUpAll(0, 0)
  if (restoration.isCopy === true) {
    state.activation.end('copied')
    // The copy gets a key of its own, so neither cluster believes the marks of the other.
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

const nobody: Sink = { answer: () => {}, event: () => {} }
