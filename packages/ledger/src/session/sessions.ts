import { strict as assert } from 'node:assert'
import { CHARACTER_BYTES, rowBytes } from '../capacity/namespace.ts'
import type { Core } from '../core.ts'
import type { Owner, Session } from '../graph.ts'

/** All sessions, by number and by key. */
export class Sessions {
  readonly core: Core
  readonly table = new Map<number, Session>()
  readonly byKey = new Map<string, Session>()
  /** Those that have ended, until a job has given back all that they held. */
  readonly ending = new Map<number, Session>()

  constructor(core: Core) {
    this.core = core
  }

  add(session: Session): void {
    this.table.set(session.id, session)
    this.byKey.set(session.key, session)
    session.account = this.core.namespaces.open(session.namespace)
    session.account.sessionCount += 1
    session.account.charge('sessions', bytesOf(session))
  }

  /** From now on nobody finds it, but it keeps its row and its holdings. */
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
    // A later session may have the key of one that is ending.
    if (this.byKey.get(session.key) === session) this.byKey.delete(session.key)
    session.account!.sessionCount -= 1
  }

  /** Whether it may still hold something. */
  isKnown(session: Session): boolean {
    return (this.table.get(session.id) ?? this.ending.get(session.id)) === session
  }

  /** Forgets answers that the client has. Unknown ids do no harm. */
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

  /** Of a stored row: it must be there. */
  get(id: number): Session {
    const session = this.table.get(id) ?? this.ending.get(id)
    assert(session !== undefined, `there is no session ${id}`)
    return session
  }
}

function bytesOf({ client, namespace }: Session): number {
  return rowBytes.session + CHARACTER_BYTES * (client.length + namespace.length)
}
