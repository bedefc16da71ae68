import { type Cause, type ResultOf, TrancaError } from '@tranca/protocol'
import type { AddressReports, LossReason } from './errors.ts'

/** An owner that holds a lock, a record code or semaphore permits. */
export type Holder = ResultOf<'lock.get'>['holders'][number]

type Explained = ResultOf<'license.explain'>

/** `hinted` says that the lock in the way may be one that the caller holds itself: see `LockOptions.within`. */
type Hinted = { readonly hinted?: true }

interface Taken {
  readonly name: string
  /**
   * The current holders of the lock or semaphore, at most 32. The list is empty if the request was blocked by another
   * task of the same owner.
   */
  readonly holders: readonly Holder[]
  /** The total number of holders. Present only if the list `holders` has reached its maximum length. */
  readonly holderCount?: number
  readonly queued: number
}

/**
 * The error details of a refused license check-out. The fields are optional, because other operations that fail with
 * the same error codes have only some of them.
 */
type NoUnit = Partial<Pick<Explained, 'tried' | 'rule' | 'holders' | 'queued' | 'place' | 'earliestFreeMs'>>

type NoUnitCode =
  | 'exhausted'
  | 'overMax'
  | 'reservedForOthers'
  | 'excluded'
  | 'coolDown'
  | 'notAssigned'
  | 'notInContract'
  | 'notDistributed'
  | 'notLicensed'
  | 'noHardlock'
  | 'expired'
  | 'restricted'

interface WrongField {
  readonly field?: string
  readonly value?: unknown
  readonly expected?: string
}

/**
 * The type of an error's `detail`, for each error code that has typed details. A field is optional if some errors with
 * that code lack it.
 */
export interface ErrorDetails extends Record<NoUnitCode, NoUnit> {
  held: Taken & Hinted
  noPermits: Taken & { readonly total: number; readonly used: number }
  /**
   * The details of a wait that timed out. A wait for a lock or for semaphore permits has the field `name`, and a wait
   * for a license has the field `tried`.
   */
  timeout: Omit<NoUnit, 'holders'> &
    Hinted & {
      readonly name?: string
      readonly holders: readonly (Holder | Explained['holders'][number])[]
    }
  deadlock: Hinted & {
    readonly cycle: readonly { readonly session: number; readonly owner: string; readonly name: string }[]
  }
  lockDelay: { readonly name: string; readonly remainingMs: number }
  notHolder: { readonly name?: string; readonly holders?: readonly Holder[]; readonly reason?: string }
  codeHeld: { readonly code: string; readonly holder: Holder }
  codesExceeded: { readonly max: number }
  levelTooLow: {
    readonly needs?: number
    readonly level?: number
    readonly address?: string
    readonly version?: string
  }
  invalid: WrongField
  malformed: WrongField
  sessionLost: { readonly reason: LossReason; readonly addresses?: AddressReports }
  deadline: { readonly deadlineMs: number; readonly addresses?: AddressReports }
  unreachable: { readonly address?: string; readonly addresses?: AddressReports }
}

/** A TrancaError whose `code` is one of the codes in `C`. Comparing `code` narrows the type of `detail`. */
export type KnownError<C extends Cause = Cause> = {
  [Code in C]: TrancaError & {
    readonly code: Code
    readonly detail: Code extends keyof ErrorDetails ? ErrorDetails[Code] : unknown
  }
}[C]

/**
 * Returns true if `error` is a TrancaError and, if any codes are given, has one of these codes. After this type guard,
 * the compiler checks `code` and `detail`. A newer cluster may send a code that this client version lacks, so give a
 * `switch` on the code a `default` case.
 *
 * ```ts
 * if (isTrancaError(error, 'held')) console.log(error.detail.holders[0]?.owner)
 * ```
 */
export function isTrancaError<C extends Cause = Cause>(
  error: unknown,
  ...codes: C[]
): error is KnownError<C> {
  return error instanceof TrancaError && (codes.length === 0 || codes.includes(error.code as C))
}
