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

/** The number of objects of each kind. */
export type Counts = {
  readonly sessions: number
  readonly locks: number
  readonly codes: number
  readonly semaphores: number
  readonly sequences: number
  readonly counters: number
  /** Counters that issue nothing since a restore. */
  readonly held: number
  /** Numbers whose document was sent. */
  readonly inDoubt: number
  /** Counters that issue nothing since an emergency. */
  readonly unsettled: number
  /** Numbers that an emergency may have put on two documents. */
  readonly issuedTwice: number
  readonly waiting: number
}

/** All parts of the replicated state. Their stored rows are in `tables.ts`. */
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

  /** @param takeOver of `license/take-over.ts`, which itself needs this file */
  constructor(core: Core, takeOver: (licenses: Licenses, history: History, key: LicenseKey) => void) {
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
    this.licenses.validity.onTakeOver = (key) => takeOver(this.licenses, this.history, key)
    this.members = new Members(core, this.history)
  }

  /** Looks at every session. */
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
