import { RefusedError, TrancaError } from '../errors.ts'

export type HeldKind = 'lock' | 'code' | 'semaphore' | 'license' | 'reservation'

/**
 * The reason why a held resource, such as a lock or a license, was lost. `unknown` means that the resource was already
 * gone when the client asked the cluster, for example after a broken connection. A newer cluster may report more
 * reasons.
 */
export type HeldLossReason =
  'forced' | 'idle' | 'excluded' | 'expired' | 'ownerReleased' | 'sessionLost' | 'closed' | 'unknown'

/**
 * For each kind of resource, the error code with which the cluster refuses a request if the caller does not hold the
 * resource.
 */
export const notHeldCodes = {
  lock: 'notHolder',
  code: 'notHolder',
  semaphore: 'notHolder',
  license: 'unknownGrant',
  reservation: 'reservationLost',
} as const satisfies Record<HeldKind, string>

const sentences: Readonly<Record<string, (what: string) => string>> = {
  forced: (what) => `an administrator took ${what} back`,
  idle: (what) => `${what} was not renewed within its idle time`,
  excluded: (what) => `a new rule excludes the user of ${what}`,
  expired: (what) => `the time of ${what} is over`,
  ownerReleased: (what) => `${what} was released by its owner`,
}

/**
 * Builds the error that tells the holder that a resource was lost.
 *
 * @param key the name of the lock, code or semaphore, or the numeric id of the license grant or reservation
 */
export function lossError(kind: HeldKind, key: string | number, reason: string): TrancaError {
  const what = typeof key === 'string' ? `the ${kind} ${key}` : `the ${kind}`
  const field = { lock: 'name', code: 'code', semaphore: 'name', license: 'grant', reservation: 'id' }[kind]
  const message = sentences[reason]?.(what) ?? `the cluster has ended ${what}`
  return new TrancaError(notHeldCodes[kind], message, { detail: { [field]: key, reason } })
}

/**
 * Builds the error for an attempt to release semaphore permits or a code that were already lost. The client refuses
 * that release itself, as the cluster would. Permits and codes have no token, so sending the request could release a
 * newer grant of the same owner.
 */
export function refusalOfLost(operation: string, error: unknown): unknown {
  if (!(error instanceof TrancaError) || error.code !== 'notHolder') return error
  return new RefusedError(operation, error.code, { ...error.detail, holders: [] })
}

/**
 * Returns true if the abort reason of a license's signal means that only this license was lost, and not the whole
 * session.
 */
export function isRevocation(reason: unknown): boolean {
  return reason instanceof TrancaError && reason.code === 'unknownGrant'
}

/**
 * Derives the loss reason from the error of an aborted signal. The error may describe the loss of one resource, or the
 * end of the whole session.
 */
export function reasonOf(error: unknown): HeldLossReason {
  if (!(error instanceof TrancaError)) return 'unknown'
  if (error.code === 'sessionLost' || error.code === 'closed' || error.code === 'expired') return error.code
  return (error.detail.reason as HeldLossReason | undefined) ?? 'unknown'
}
