import type { LicenseKey } from '@tranca/license-key'
import { Activation } from './activation/activation.ts'
import { Codes } from './code/codes.ts'
import type { Core } from './core.ts'
import { Credentials } from './credential/credentials.ts'
import { Hardlocks } from './hardlock/hardlocks.ts'
import { History } from './history/history.ts'
import { Incidents } from './history/incidents.ts'
import { JobWaits } from './job/waits.ts'
import { Licenses } from './license/licenses.ts'
import { Locks } from './lock/locks.ts'
import { Members } from './member/members.ts'
import { Semaphores } from './semaphore/semaphores.ts'
import { Emergencies } from './sequence/emergencies.ts'
import { Sequences } from './sequence/sequences.ts'
import { Sessions } from './session/sessions.ts'
import { Users } from './user/users.ts'
import { Waiters } from './wait/waiters.ts'

/** The number of objects of each kind in the ledger. */
export type Counts = {
  readonly sessions: number
  readonly locks: number
  readonly codes: number
  readonly semaphores: number
  readonly sequences: number
  readonly counters: number
  /** The number of counters that issue no numbers until an administrator releases them, for example after a restore. */
  readonly held: number
  /** The count of numbers in doubt: those that may or may not be on a document. */
  readonly inDoubt: number
  /**
   * The number of counters that issue no numbers, because a number that a client issued in emergency mode (without the
   * cluster) could not be settled.
   */
  readonly unsettled: number
  /**
   * The count of numbers that may be on two documents, because a client issued them in emergency mode (without the
   * cluster).
   */
  readonly issuedTwice: number
  readonly waiting: number
}

/** The container of all parts of the replicated state. `tables.ts` lists the rows in which these parts are stored. */
export class State {
  readonly core: Core
  readonly waiters: Waiters
  readonly jobWaits: JobWaits
  readonly sessions: Sessions
  readonly locks: Locks
  readonly codes: Codes
  readonly semaphores: Semaphores
  readonly sequences: Sequences
  readonly emergencies: Emergencies
  readonly hardlocks: Hardlocks
  readonly activation: Activation
  readonly licenses: Licenses
  readonly members: Members
  readonly history: History
  readonly incidents: Incidents
  readonly users: Users
  readonly credentials: Credentials

  /**
   * @param takeOver the function of `license/take-over.ts` that runs when a license key comes into force. It is passed
   *   in to avoid a circular import.
   */
  constructor(
    core: Core,
    takeOver: (licenses: Licenses, history: History, key: LicenseKey, sinceMs: number) => void,
  ) {
    this.core = core
    this.hardlocks = new Hardlocks(core)
    this.activation = new Activation(core)
    this.waiters = new Waiters(core, this.hardlocks)
    this.jobWaits = new JobWaits(core, this.waiters)
    this.sessions = new Sessions(core)
    this.locks = new Locks(core, this.waiters)
    this.codes = new Codes(core)
    this.semaphores = new Semaphores(core, this.waiters)
    this.sequences = new Sequences(core)
    this.emergencies = new Emergencies(core)
    this.users = new Users(core)
    this.credentials = new Credentials(core)
    this.licenses = new Licenses(core, this.waiters, this.sessions, this.hardlocks, this.users)
    this.history = new History(core)
    this.incidents = new Incidents(core, this.history, () => this.licenses.book.usageDays > 0)
    this.licenses.denials.onShortage = (session, product, user) =>
      this.incidents.hit('users.unserved', session, product, [user])
    this.licenses.denials.onRefusal = (session, cause, user) =>
      this.incidents.hit('users.refused', session, cause, [user])
    this.licenses.validity.onTakeOver = (key, sinceMs) => takeOver(this.licenses, this.history, key, sinceMs)
    this.members = new Members(core, this.history)
  }

  /** Returns the number of objects of each kind. It iterates over all sessions to count the waiting requests. */
  counts(): Counts {
    let waiting = 0
    for (const session of this.sessions.table.values()) waiting += session.waiting.size
    return {
      sessions: this.sessions.table.size,
      locks: this.locks.table.size,
      codes: this.codes.table.size,
      semaphores: this.semaphores.table.size,
      sequences: this.sequences.table.size,
      counters: this.sequences.counters.size,
      held: this.sequences.held,
      inDoubt: this.sequences.doubts.size,
      ...this.emergencies.counts(),
      waiting,
    }
  }
}
