import { RefusedError } from '../errors.ts'
import { CALL, checkOptions } from '../known-options.ts'
import type { Caller, CallOptions } from '../session/caller.ts'

export interface BorrowOptions extends CallOptions {
  /** The user who borrows the license unit for offline work. */
  readonly user: string
  /**
   * The borrower's business group, which license rules use while that user is not signed in. Default: the group that
   * the license key assigns to the product.
   */
  readonly group?: string | undefined
  /**
   * The time at which the borrowing ends, as a Date or in epoch milliseconds. At most 90 days ahead, and not after the
   * end of the license.
   */
  readonly until: Date | number
}

/**
 * A license unit that is lent to a user for offline work. The borrowing does not depend on an owner or a session, and
 * ends at the requested time at the latest.
 */
export class Borrowed {
  /**
   * The id (ticket) of the borrowing. With this id, you can fetch the signed token again or return the license unit.
   */
  readonly borrow: string
  readonly product: number
  readonly user: string
  /**
   * The signed token that proves the borrowing offline. Store it unchanged. `verifyBorrowToken` of
   * `@tranca/license-key` reads it.
   */
  readonly token: string
  readonly #caller: Caller

  constructor(caller: Caller, fields: Pick<Borrowed, 'borrow' | 'product' | 'user' | 'token'>) {
    this.#caller = caller
    this.borrow = fields.borrow
    this.product = fields.product
    this.user = fields.user
    this.token = fields.token
  }

  /**
   * Returns the borrowed license unit early. The signed token cannot be canceled, so the unit still counts as used
   * until the token expires. Meanwhile, the same user can borrow again without using a second unit.
   *
   * @throws RefusedError `unknownBorrow` if the unit was already returned, or the borrowing has expired
   */
  async return(options: CallOptions = {}): Promise<void> {
    checkOptions('license.returnBorrowed', options, CALL)
    return this.#caller.call({ op: 'license.returnBorrowed', borrow: this.borrow }, options, () => undefined)
  }
}

/**
 * Borrows a license unit and then fetches the signed token for it. If the token cannot be fetched, the unit is
 * returned, because it is useless without the token.
 */
export async function borrowUnit(
  caller: Caller,
  owner: string,
  product: number,
  { user, group, until, ...options }: BorrowOptions,
): Promise<Borrowed> {
  const untilWallMs = typeof until === 'number' ? until : until.getTime()
  const { borrow } = await caller.call(
    { op: 'license.borrow', owner, product, user, untilWallMs, ...(group !== undefined && { group }) },
    options,
  )
  try {
    const { token } = await caller.call({ op: 'license.borrowToken', borrow }, options)
    return new Borrowed(caller, { borrow, product, user, token })
  } catch (error) {
    const returned = caller.call({ op: 'license.returnBorrowed', borrow }, {}).catch(() => undefined)
    if (error instanceof RefusedError) await returned
    throw error
  }
}
