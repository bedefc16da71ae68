import type { CallOptions } from '../caller.ts'
import { requireAwait } from '../database/awaited.ts'
import type { Query } from '../database/sql.ts'
import { inTransaction, type Transaction } from '../database/transaction.ts'
import { isScoped, runWithin } from '../holding/task-locks.ts'
import type { LicenseOptions, Wanted } from '../license.ts'
import type { Lock, LockOptions } from '../lock.ts'
import { type NameScope, scopedName } from '../scoped-name.ts'
import type { SequenceNumber, SequenceOptions } from '../sequence.ts'
import { whileHeld } from '../while-held.ts'
import { drawWithoutCluster } from './database-numbers.ts'
import { takeLock } from './database-tables.ts'
import type { Emergency } from './emergency.ts'
import type { EmergencyAwareGrant } from './emergency-aware-grant.ts'
import type { EmergencyAwareNumber } from './fallback-numbers.ts'
import type { JournalEvent } from './journal.ts'

/** Draws the next number of a gapless sequence in the transaction of {@link EmergencyAwareOwner.transaction}. */
export type EmergencyAwareDraw = (
  name: string,
  options?: SequenceOptions & CallOptions,
) => Promise<SequenceNumber & { readonly isEmergency: boolean }>

/**
 * A function that takes a named lock in the application's database. It waits until no other transaction holds the lock,
 * and holds it until the current transaction ends. Only the database enforces the lock, with or without the cluster. So
 * the lock does not exclude a cluster lock with the same name.
 */
export type EmergencyAwareLock = (name: string, scope?: NameScope) => Promise<void>

/** An owner (a user or thread) that can keep working in emergency mode, while the cluster is unreachable. */
export class EmergencyAwareOwner {
  readonly name: string
  readonly #emergency: Emergency

  constructor(name: string, emergency: Emergency) {
    this.name = name
    this.#emergency = emergency
  }

  /**
   * Checks out a license. In an emergency, the license is granted locally and at once, regardless of the contract's
   * limits.
   */
  license(wanted: Wanted, options: LicenseOptions = {}): Promise<EmergencyAwareGrant> {
    return this.#emergency.license(this.name, wanted, options)
  }

  /**
   * Runs `work` while holding the named lock. The signal passed to `work` fires when the lock is no longer guaranteed,
   * because the cluster was lost or has returned. In an emergency, the call is refused unless the option `fallback` is
   * set. A lock from the fallback has no fencing token.
   */
  async withLock<T>(
    name: string,
    work: (signal: AbortSignal, token?: number) => T | Promise<T>,
    options: LockOptions = {},
  ): Promise<T> {
    const { deadlineMs: _, ...asked } = { ...options, [isScoped]: true }
    const lock = await this.#emergency.run('lock.acquire', options, {
      cluster: async (session, signal) => {
        const held = await session.owner(this.name).lock(name, { ...asked, signal })
        // Send no release if the session is lost, because the lock was lost with it.
        const release = async () => (session.signal.aborted ? undefined : held.release())
        return { signal: held.signal, release, held: held as Lock | undefined }
      },
      emergency: async (signal) => {
        const fallback = await this.#emergency.numbers.open('lock.acquire', signal)
        const scoped = scopedName(name, options)
        this.#write({ what: 'lock', wanted: scoped })
        await fallback.lock(scoped, this.name)
        if (signal.aborted) {
          // The emergency ended during the wait for the fallback's lock. Release that lock and throw, so that the call
          // is retried on the cluster.
          await fallback.unlock(scoped, this.name)
          signal.throwIfAborted()
        }
        return { signal, release: async () => fallback.unlock(scoped, this.name), held: undefined }
      },
    })
    const run = () => work(lock.signal, lock.held?.token)
    return whileHeld(lock, ({ held }) => (held ? runWithin(held, asked.reentrant !== false, run) : run()))
  }

  /**
   * Runs `work` in a database transaction whose numbers and locks are safe with and without the cluster. This overload
   * works with any driver: `query` must run each statement on the same connection, which nothing else uses meanwhile.
   */
  transaction<T>(
    query: Query,
    work: (draw: EmergencyAwareDraw, lock: EmergencyAwareLock) => Promise<T>,
  ): Promise<T>
  /**
   * Takes a connection from the pool of `emergency.database`, and runs `work` between BEGIN and COMMIT, or ROLLBACK if
   * `work` throws. The numbers and locks of the transaction are safe with and without the cluster.
   *
   * @param options the transaction options for Knex or Sequelize
   */
  transaction<T, Handle = unknown>(
    work: (connection: Handle, draw: EmergencyAwareDraw, lock: EmergencyAwareLock) => Promise<T>,
    options?: object,
  ): Promise<T>
  async transaction<T>(
    first: Query | ((connection: never, draw: EmergencyAwareDraw, lock: EmergencyAwareLock) => Promise<T>),
    second: object = {},
  ): Promise<T> {
    const database = this.#emergency.mustHaveDatabase()
    return inTransaction(first, second, {
      source: database.source,
      tableOf: (connection) => database.open(connection),
      toolsOf: (transaction): [EmergencyAwareDraw, EmergencyAwareLock] => [
        (name, options = {}) =>
          requireAwait(transaction.step('draw', () => this.#draw(transaction, name, options))),
        (name, scope = {}) =>
          transaction.step('lock', () =>
            takeLock(transaction, this.#emergency.namespace, scopedName(name, scope)),
          ),
      ],
    })
  }

  /**
   * Reserves the next number of a sequence. Confirm the number after the document is stored. In an emergency, the call
   * is refused unless the option `fallback` is set.
   */
  number(name: string, options: SequenceOptions & CallOptions = {}): Promise<EmergencyAwareNumber> {
    const { numbers } = this.#emergency
    const { deadlineMs: _, company = '', branch = '', ...asked } = options
    const counter = { name, company, branch }
    return this.#emergency.run<EmergencyAwareNumber>('sequence.reserve', options, {
      cluster: async (session, signal) => {
        numbers.mustBeSettled(counter)
        const sequence = session.owner(this.name).sequence(name, { ...asked, company, branch })
        const number = await sequence.reserve({ signal })
        numbers.learn(session, counter, number)
        const { text, value } = number
        return {
          text,
          value,
          isEmergency: false,
          confirm: () => number.confirm(),
          rollback: () => number.rollback(),
        }
      },
      emergency: async (signal) => {
        const fallback = await numbers.open('sequence.reserve', signal)
        return numbers.issue(fallback, name, options, (given) => this.#write(given))
      },
    })
  }

  #draw(
    transaction: Transaction,
    name: string,
    options: SequenceOptions & CallOptions,
  ): ReturnType<EmergencyAwareDraw> {
    const { namespace, wallMs } = this.#emergency
    const database = this.#emergency.mustHaveDatabase()
    return this.#emergency.draw<Awaited<ReturnType<EmergencyAwareDraw>>>(options, {
      cluster: async (session, signal) => {
        const sequence = session.owner(this.name).sequence(name, options)
        const numbers = database.numbersOf(session, transaction.table)
        const { value, text, period } = await numbers.drawIn(transaction, sequence, { signal })
        database.afterDraw(session, transaction, name)
        return { value, text, period, isEmergency: false }
      },
      emergency: async () => {
        const asked = { ...options, namespace, name, wallMs: wallMs(), id: database.newId() }
        return { ...(await drawWithoutCluster(transaction, asked)), isEmergency: true }
      },
    })
  }

  #write(given: JournalEvent): void {
    this.#emergency.journals.write(this.name, given)
  }
}
