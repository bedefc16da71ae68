import type { ResultOf as Answered, RequestOf as Asked } from '@tranca/client'

/** The operations in a history: workloads use these, and each has an owner. */
export type OperationName =
  | 'lock.acquire'
  | 'lock.release'
  | 'owner.release'
  | 'code.reserve'
  | 'code.release'
  | 'code.releaseAll'
  | 'sequence.next'
  | 'sequence.get'
  | 'sequence.reserve'
  | 'sequence.depart'
  | 'sequence.confirm'
  | 'sequence.rollback'
  | 'sequence.ensureAtLeast'
  | 'sequence.gap'
  | 'license.checkout'
  | 'license.checkin'
  | 'license.lease'
  | 'license.leaseTake'
  | 'license.leaseGive'

/** A read has no owner in the protocol, so the record adds it. */
export type RequestOf<N extends OperationName> = Asked<N> & { readonly owner: string }
export type ResultOf<N extends OperationName> = Answered<N>
export type AnyRequest = { [N in OperationName]: RequestOf<N> }[OperationName]

export type Scope = RequestOf<'sequence.next'>['scope']
export type SequenceSpec = Answered<'sequence.get'>['spec']
export type LockMode = 'exclusive' | 'shared'

/**
 * The group in which the latency of a request is counted. Requests that may wait for other users have their own groups,
 * because their latency depends more on these users than on the cluster.
 */
export function kindOf(request: AnyRequest): string {
  const waits = 'waitMs' in request && (request.waitMs ?? 0) !== 0
  if (request.op === 'lock.acquire') return waits ? waitingKinds[0] : 'lock.acquire (try)'
  if (request.op === 'license.checkout' && waits) return waitingKinds[1]
  return request.op
}

const waitingKinds = ['lock.acquire (wait)', 'license.checkout (wait)'] as const

/** Whether requests of this kind may wait for other users. */
export function isWaitingKind(kind: string): boolean {
  return (waitingKinds as readonly string[]).includes(kind)
}
