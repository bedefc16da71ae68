import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Core } from '../core.ts'
import type { Owner } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { Waiters } from '../wait/waiters.ts'
import { PermitHold, Semaphore } from './semaphore.ts'

/**
 * The table of all semaphores, and the basic changes to a semaphore. The rules of each operation are in a separate
 * file.
 */
export class Semaphores {
  readonly core: Core
  readonly waiters: Waiters
  readonly table: NamespaceTable<Semaphore>

  constructor(core: Core, waiters: Waiters) {
    this.core = core
    this.table = new NamespaceTable(core.namespaces, 'semaphores', rowBytes.semaphore)
    this.waiters = waiters
  }

  create(key: string, total: number): Semaphore {
    const semaphore = new Semaphore(key, total, this)
    this.table.set(key, semaphore)
    this.core.rows.mark(semaphore)
    return semaphore
  }

  vanish(semaphore: Semaphore): void {
    this.table.delete(semaphore.key)
    this.core.rows.remove(semaphore)
  }

  /**
   * Grants permits of a semaphore to `owner`. The owner has one hold, with the sum of its permits and the latest
   * fencing token.
   */
  hold(semaphore: Semaphore, owner: Owner, permits: number): PermitHold {
    const { core } = this
    const { session } = owner
    const token = core.nextToken()
    core.rows.mark(semaphore)
    semaphore.used += permits
    session.permitCount += permits
    let hold = semaphore.holdOf(owner)
    if (hold === undefined) {
      hold = new PermitHold(owner, core.nextOrder(), semaphore, token, core.wallMs, permits)
      semaphore.addHold(hold)
    } else {
      hold.permits += permits
      hold.token = token
    }
    core.emitToken(
      'semaphore.granted',
      session.namespace,
      nameOf(semaphore.key),
      session.id,
      owner.name,
      token,
    )
    return hold
  }

  /** Releases the given number of the permits that an owner holds of a semaphore. */
  giveBack(hold: PermitHold, permits: number): void {
    const { core } = this
    const { resource: semaphore, owner } = hold
    const { session } = owner
    semaphore.used -= permits
    session.permitCount -= permits
    hold.permits -= permits
    if (hold.permits === 0) semaphore.removeHold(hold)
    core.emitToken(
      'semaphore.released',
      session.namespace,
      nameOf(semaphore.key),
      session.id,
      owner.name,
      hold.token,
    )
    core.rows.mark(semaphore)
    this.waiters.touch(semaphore)
    semaphore.vanishIfIdle()
  }

  drop(hold: PermitHold): void {
    this.giveBack(hold, hold.permits)
  }
}
