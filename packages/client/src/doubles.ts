// Interfaces with the commonly used methods of the client's classes, for test doubles. TypeScript accepts only real
// instances for a class with private fields. So application code that is tested with handwritten doubles declares its
// parameters with these interfaces instead of the classes.

import type { Connector } from './connector.ts'
import type { HandleOf } from './database/drivers.ts'
import type { DrawOptions } from './database/named-sequence.ts'
import type { Draw, DrawnNumber, DrawnNumbers, Draws, NumbersOptions } from './database/numbers.ts'
import type { Held } from './holding/held.ts'
import type { Grant, LicenseOptions, Wanted } from './licenses/license.ts'
import type { Seat } from './licenses/seat.ts'
import type { Code } from './locks/code.ts'
import type { Lock, LockOptions } from './locks/lock.ts'
import type { LockLease } from './locks/lock-lease.ts'
import type { Reservation, Sequence, SequenceNumber } from './numbers/sequence.ts'
import type { Owner } from './owner.ts'

/**
 * The commonly used methods of a {@link Connector}, as an interface that a test double can implement. Pick only the
 * methods that your code uses: `Pick<ConnectorLike, 'owner'>`.
 */
export interface ConnectorLike
  extends Pick<Connector, 'namespace' | 'isConnected' | 'isEmergency' | 'withLock' | 'close'> {
  owner(name: string): OwnerLike
  seat(...given: Parameters<Connector['seat']>): SeatLike
  lockLease(...given: Parameters<Connector['lockLease']>): LockLeaseLike
  numbers<Pool extends object>(
    pool: NumbersOptions | Pool,
    options?: Pick<NumbersOptions, 'onError'>,
  ): Promise<NumbersLike<HandleOf<Pool>>>
}

/** The commonly used methods of an {@link Owner}, as an interface that a test double can implement. */
export interface OwnerLike
  extends Pick<Owner, 'name' | 'reserveCode' | 'releaseCode' | 'releaseCodes' | 'release'> {
  lock(...given: Parameters<Owner['lock']>): Promise<LockLike>
  tryLock(...given: Parameters<Owner['tryLock']>): Promise<LockLike | undefined>
  withLock<T>(
    names: string | readonly string[],
    work: (lock: LockLike) => T | Promise<T>,
    options?: LockOptions,
  ): Promise<T>
  license(...given: Parameters<Owner['license']>): Promise<GrantLike>
  withLicense<T>(
    wanted: Wanted,
    work: (grant: GrantLike) => T | Promise<T>,
    options?: LicenseOptions,
  ): Promise<T>
  holdCode(...given: Parameters<Owner['holdCode']>): Promise<CodeLike>
  sequence(...given: Parameters<Owner['sequence']>): SequenceLike
}

/**
 * The methods of `Numbers` that draw by the name of a sequence, as an interface that a test double can implement.
 *
 * @typeParam Handle the database driver's object for the connection of a transaction
 */
export interface NumbersLike<Handle = unknown> {
  transaction<T>(work: (connection: Handle, draw: DrawsLike) => Promise<T>, options?: object): Promise<T>
  draw(transaction: object, name: string, options?: DrawOptions): Promise<DrawnNumber>
  drawMany(transaction: object, name: string, count: number, options?: DrawOptions): Promise<DrawnNumbers>
  close(): void
}

/** The `draw` argument that the callback of {@link NumbersLike.transaction} receives. */
export interface DrawsLike extends Pick<Draws, 'lock'> {
  (name: string, options?: DrawOptions): ReturnType<Draw>
  many(name: string, count: number, options?: DrawOptions): ReturnType<Draws['many']>
}

/** The methods of a {@link Sequence} that take numbers, as an interface that a test double can implement. */
export interface SequenceLike extends Pick<Sequence, 'name' | 'next'> {
  reserve(...given: Parameters<Sequence['reserve']>): Promise<ReservationLike>
}

interface HeldLike extends Pick<Held, 'isHeld' | 'signal'>, AsyncDisposable {}

/** The commonly used members of a {@link Reservation}, as an interface that a test double can implement. */
export interface ReservationLike
  extends HeldLike,
    SequenceNumber,
    Pick<Reservation, 'reissued' | 'depart' | 'confirm' | 'rollback'> {}

/** The commonly used members of a {@link Lock}, as an interface that a test double can implement. */
export interface LockLike extends HeldLike, Pick<Lock, 'names' | 'token' | 'release'> {}

/** The commonly used members of a license {@link Grant}, as an interface that a test double can implement. */
export interface GrantLike extends HeldLike, Pick<Grant, 'product' | 'status' | 'isEmergency' | 'release'> {}

/** The commonly used members of a {@link Code}, as an interface that a test double can implement. */
export interface CodeLike extends HeldLike, Pick<Code, 'code' | 'release'> {}

/** The methods of a license {@link Seat}, as an interface that a test double can implement. */
export interface SeatLike extends Pick<Seat, 'acquire' | 'release'> {}

/** The public members of a {@link LockLease}, as an interface that a test double can implement. */
export interface LockLeaseLike extends Pick<LockLease, keyof LockLease> {}
