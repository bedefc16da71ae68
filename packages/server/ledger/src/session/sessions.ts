import { strict as assert } from 'node:assert'
import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import type { Core } from '../core.ts'
import type { Owner, Session } from '../graph.ts'
import { isLeaseSession } from './counts.ts'

/** All sessions of the ledger, indexed by id and by the client's random key. */
export class Sessions {
  readonly core: Core
  readonly table = new Map<number, Session>()
  readonly byKey = new Map<string, Session>()
  /**
   * The sessions that the ledger has opened itself to hold seats (licenses that a user keeps for a fixed time). The map
   * has one list for each namespace, sorted by session id.
   */
  readonly keepers = new Map<string, readonly Session[]>()
  /** The sessions that have ended, but whose holdings a background job is still releasing. */
  readonly ending = new Map<number, Session>()

  constructor(core: Core) {
    this.core = core
  }

  add(session: Session): void {
    this.table.set(session.id, session)
    this.byKey.set(session.key, session)
    if (session.keepsSeats)
      this.keepers.set(session.namespace, [...(this.keepers.get(session.namespace) ?? []), session])
    session.account = this.core.namespaces.open(session.namespace)
    count(session, 1)
    session.account.charge('sessions', bytesOf(session))
  }

  /**
   * Begins to end a session whose holdings a background job will release. Requests can no longer find the session, but
   * it keeps its row and its holdings.
   */
  beginEnd(session: Session): void {
    this.#hide(session)
    session.isEnding = true
    session.alive = false
    this.ending.set(session.id, session)
  }

  remove(session: Session): void {
    if (!this.ending.delete(session.id)) this.#hide(session)
    session.account!.charge('sessions', -bytesOf(session))
    this.core.rows.remove(session)
  }

  #hide(session: Session): void {
    this.table.delete(session.id)
    // Delete the index entry only if it points to this session. A newer session may have the same key as one that is
    // ending.
    if (this.byKey.get(session.key) === session) this.byKey.delete(session.key)
    count(session, -1)
    if (!session.keepsSeats) return
    const others = this.keepers.get(session.namespace)!.filter((keeper) => keeper !== session)
    if (others.length > 0) this.keepers.set(session.namespace, others)
    else this.keepers.delete(session.namespace)
  }

  /** Returns whether the session is open or still ending, so that it may still hold something. */
  isKnown(session: Session): boolean {
    return (this.table.get(session.id) ?? this.ending.get(session.id)) === session
  }

  /** Deletes the stored answers that the client has acknowledged. Unknown ids are ignored. */
  acknowledge(session: Session, ids: readonly number[]): void {
    for (const id of ids) this.forget(session, id)
  }

  forget(session: Session, id: number): void {
    const answer = session.answers.delete(id)
    if (answer === undefined) return
    if (answer.bytes + answer.extraBytes > 0) session.countAnswer(answer, -1)
    this.core.rows.remove(answer)
  }

  ownerOf(sessionId: number, name: string): Owner {
    return this.get(sessionId).owner(name)
  }

  /**
   * Returns the open or ending session with this id, and throws if there is none. It is meant for ids from stored rows,
   * whose session must exist.
   */
  get(id: number): Session {
    const session = this.table.get(id) ?? this.ending.get(id)
    assert(session !== undefined, `there is no session ${id}`)
    return session
  }
}

function count(session: Session, by: 1 | -1): void {
  session.account!.sessionCount += by
  if (session.isKeeper || isLeaseSession(session)) session.account!.leaseCount += by
}

function bytesOf({ client, namespace }: Session): number {
  return rowBytes.session + CHARACTER_BYTES * (client.length + namespace.length)
}
