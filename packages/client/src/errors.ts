/**
 * The errors that the client throws. Programs should check `code`, which is stable. `detail` has the fields that belong
 * to the code (the ledger's causes bring their own, for example `holders` with `held`).
 */
import { type Detail, TrancaError } from '@tranca/protocol'

export { type Detail, TrancaError }

const CYCLE_NAMES_MAX = 4

/** The cluster answered with an expected refusal: `code` is the cause (`held`, `timeout`, `deadlock`, ...). */
export class RefusedError extends TrancaError {
  readonly operation: string

  constructor(operation: string, cause: string, detail: Detail, hint = cureOf(operation, cause, detail)) {
    super(cause, `${operation} was refused: ${cause}${describe(detail)}${hint}`, {
      detail,
    })
    this.operation = operation
  }
}

/**
 * The session can no longer be guaranteed, or is gone: locks, permits, codes and reservations held through
 * it must be treated as lost. `detail.reason` is one of `deadline` (the client's own, conservative deadline
 * passed), `expired` (the cluster said so), `takenOver` (another connection uses the same session) and `revoked` (with
 * its certificate or token). With `deadline`, `detail.addresses` has the last answer of each address.
 */
export class SessionLostError extends TrancaError {
  constructor(reason: LossReason, message: string, cause?: unknown, addresses?: AddressReports) {
    super('sessionLost', message, { detail: { reason, ...(addresses && { addresses }) }, cause })
  }
}

/** The last answer of each address, in words. */
export type AddressReports = Readonly<Record<string, string>>
export type LossReason = 'deadline' | 'expired' | 'takenOver' | 'revoked'

/** The session (or the admin connection) was closed by this program. */
export class ClosedError extends TrancaError {
  constructor(message: string) {
    super('closed', message)
  }
}

/** The caller's `AbortSignal` fired; `cause` is the signal's reason. */
export class AbortedError extends TrancaError {
  constructor(operation: string, reason: unknown) {
    super('aborted', `${operation} was aborted by the caller`, { cause: reason })
  }
}

/** The caller's own deadline for this request passed. */
export class DeadlineError extends TrancaError {
  /** @param more what is known about the reason, for example the last report of each address */
  constructor(what: string, deadlineMs: number, more = '', addresses?: AddressReports) {
    const because = more === '' ? '' : ` (${more})`
    super('deadline', `${what} had no answer within ${deadlineMs} ms${because}`, {
      detail: { deadlineMs, ...(addresses && { addresses }) },
    })
  }
}

/** More requests wait for an answer than `limits.outstandingMax` allows. */
export class QueueFullError extends TrancaError {
  constructor(operation: string, outstandingMax: number) {
    super('outstandingExceeded', `${operation}: ${outstandingMax} requests already wait for an answer`, {
      detail: { outstandingMax },
    })
  }
}

/** The request does not fit the protocol: a field is missing, too long or out of range. Nothing was sent. */
export class InvalidRequestError extends TrancaError {
  constructor(operation: string, reason: string, options: { detail?: Detail; cause?: unknown } = {}) {
    super('invalid', `${operation} cannot be sent: ${reason}`, options)
  }
}

/** A connection could not be made, broke, or received bytes that are not of this protocol. */
export class ConnectionError extends TrancaError {
  readonly address: string

  constructor(address: string, reason: string, cause?: unknown) {
    super('unreachable', `${address}: ${reason}`, { detail: { address, reason }, cause })
    this.address = address
  }
}

/** The frame of a node's answer can be read, but not the answer in it: the request may have been executed. */
export class BadAnswerError extends TrancaError {
  constructor(operation: string, detail: Detail) {
    super('badAnswer', `the answer to ${operation} cannot be read: ${detail.field} is ${detail.value}`, {
      detail,
    })
  }
}

/** An admin command was sent and its connection broke: it may or may not have been executed. */
export class OutcomeUnknownError extends TrancaError {
  constructor(operation: string, cause: unknown) {
    super('outcomeUnknown', `${operation} was sent, but the connection broke before its answer`, { cause })
  }
}

/** A watch cannot continue from its revision: events between `detail.fromRevision` and `detail.oldest` were removed. */
export class WatchCompactedError extends TrancaError {
  constructor(fromRevision: number, detail: Detail) {
    super('compacted', `events after revision ${fromRevision} are no longer kept`, {
      detail: { ...detail, fromRevision },
    })
  }
}

function needOfEmergency(operation: string, { name }: Detail): string {
  if (operation === 'lock.acquire') return 'only draw.lock gives a lock, and it needs emergency.database'
  if (operation !== 'sequence.reserve') return 'this call is not possible'
  if (name === undefined)
    return 'a number needs emergency.database, and a draw in a transaction of that database'
  return 'a sequence must be in emergency.database.sequences, and a program must have bound it before the outage'
}

function cureOf(operation: string, cause: string, detail: Detail): string {
  if (cause === 'emergencyOnly') return `: without the cluster, ${needOfEmergency(operation, detail)}`
  if (cause === 'memoryExceeded') return ': an administrator runs tranca doctor, which names what has grown'
  if (cause === 'denied' && Array.isArray(detail.allowed))
    return `: access.rights limits this credential to the namespaces ${detail.allowed.join(', ')}`
  if (cause === 'periodClosed') return `: an administrator has closed the period ${detail.period}`
  const takesSpec = operation === 'sequence.reserve' || operation === 'sequence.next'
  if (takesSpec && cause === 'sequenceHeld')
    return ': an administrator runs tranca sequence reconcile --settle'
  return takesSpec && cause === 'unknownSequence' ? ': check the name, or pass a spec to create it' : ''
}

/** The first names that a deadlock is about; `detail.cycle` has all. */
function namesOfCycle(cycle: readonly { readonly name?: unknown }[]): string {
  const names = [...new Set(cycle.map(({ name }) => name).filter(Boolean))]
  if (names.length === 0) return ''
  return ` (${names.slice(0, CYCLE_NAMES_MAX).join(', ')}${names.length > CYCLE_NAMES_MAX ? ', ...' : ''})`
}

function describe(detail: Detail): string {
  const name = detail.name ?? detail.field ?? detail.code ?? (detail.why === 'revoked' && detail.reason)
  const expected = typeof detail.expected === 'string' ? `: expected ${detail.expected}` : ''
  if (typeof name === 'string') return ` (${name})${expected}`
  return Array.isArray(detail.cycle) ? namesOfCycle(detail.cycle) : ''
}
