import { consentTo, dayOf, type HardlockClaim, isSigned, verifiersFor } from '@tranca/license-key'
import type { CommandName, RequestOf } from '@tranca/protocol'
import type { Duty } from '../operation.ts'
import { DONE, refuse } from '../result.ts'
import type { State } from '../state.ts'
import type { Hardlocks } from './hardlocks.ts'

export type HardlocksView = Pick<
  Hardlocks,
  'escrows' | 'enrolled' | 'struck' | 'isMissing' | 'isOver' | 'isUnproved'
>

/**
 * The operations that grant a lock, code, permit or number. They are refused once the cluster has been without a
 * hardlock (USB or TPM key) for longer than the grace period.
 */
export const grantingOperations: ReadonlySet<CommandName> = new Set([
  'bundle',
  'code.reserve',
  'lock.acquire',
  'lock.leaseAcquire',
  'lock.leaseTakeOver',
  'semaphore.acquire',
  'sequence.next',
  'sequence.reserve',
])

/**
 * Stores an escrow of hashes, which nothing reads. No release proposes this duty, but members of release 0.6.0 would
 * store it, so it is refused only from `NO_HASH_ESCROW_LEVEL` on.
 */
export const hardlockEscrow: Duty<'hardlock.escrow'> = ({ hardlocks }, request) => {
  if (!hardlocks.hasHashEscrows) return refuse('noHardlock')
  const { challenge, term, members, hashes, spent } = request
  hardlocks.addHashEscrow({ challenge, term, members, hashes }, spent)
  return DONE
}

/** Refuses the statement that a member has a hardlock (USB or TPM key), because it comes without a proof. */
export const hardlockEnrolled: Duty<'hardlock.enrolled'> = () => refuse('noHardlock')

/**
 * Stores a verifier: a challenge and a public key with which members check the hardlock (USB or TPM key) of the next
 * leader. Only a leader that has proved its own hardlock may store one.
 */
export const hardlockVerifier: Duty<'hardlock.verifier'> = (state, { challenge, publicKey }) => {
  const { hardlocks } = state
  if (hardlocks.isUnproved) return refuse('noHardlock')
  hardlocks.addEscrow({ challenge, publicKey })
  return DONE
}

/**
 * Records which hardlock (USB or TPM key) a member has. The ledger checks the device's signature itself, and does not
 * trust the leader's statement.
 */
export const hardlockProved: Duty<'hardlock.proved'> = (state, request) => {
  const { core, hardlocks, licenses } = state
  const { serial, member, term, challenge, signature } = request
  const device = licenses.validity.key?.hardlock?.devices.find((each) => each.serial === serial)
  const verifier = device?.verifiers.find((each) => each.challenge === challenge)
  const claim: HardlockClaim = { says: 'stands', cluster: core.incarnation, term, member, serial }
  // Accept the hardlock's signature only if it is for a future Raft term. A signature for a term that has already begun
  // may be a replay.
  const isProved = term > core.stampTerm && verifier !== undefined && isSigned(verifier, claim, signature)
  if (!isProved) return refuse('noHardlock')
  hardlocks.enroll(serial, member)
  return DONE
}

/**
 * Records an administrator's statement that a hardlock (USB or TPM key) is lost and no longer valid, or that it was
 * found again.
 */
export const hardlockStruck: Duty<'hardlock.struck'> = (
  { hardlocks, history },
  { serial, isStruck, by = '' },
) => {
  if (hardlocks.struck.has(serial) === isStruck) return DONE
  hardlocks.strike(serial, isStruck)
  history.write(isStruck ? 'hardlock.struck' : 'hardlock.accepted', { name: serial, by })
  return DONE
}

/**
 * Records whether the current leader has a hardlock (USB or TPM key). If the license key requires one, the leader must
 * prove it with a signature.
 */
export const hardlockLed: Duty<'hardlock.led'> = (state, { isMissing, graceMs, proof }) => {
  const { hardlocks, licenses, sessions, waiters } = state
  if (isMissing) {
    hardlocks.lead(graceMs)
    return DONE
  }
  if (licenses.validity.asksForHardlock) {
    if (proof === undefined || !isLeaderProofValid(state, proof)) return refuse('noHardlock')
    hardlocks.prove()
  }
  const wasMissing = hardlocks.isMissing
  if (wasMissing) hardlocks.lead(undefined)
  // Check the waiting license requests again, because they may now get the units that were released while the hardlock
  // (USB or TPM key) was missing.
  licenses.touchAll()
  if (!wasMissing) return DONE
  for (const { waiting } of sessions.table.values()) {
    for (const waiter of waiting.values()) waiters.nominate(waiter)
  }
  return DONE
}

/**
 * Returns true if the signature proves that the leader of the current term has a valid hardlock (USB or TPM key). Only
 * a term's leader signs that it leads in that term, and the signature is invalid in any other term.
 */
function isLeaderProofValid(
  { core, hardlocks, licenses }: State,
  { serial, member, challenge, signature }: NonNullable<RequestOf<'hardlock.led'>['proof']>,
): boolean {
  const { key } = licenses.validity
  const day = dayOf(licenses.validity.nowMs(), key?.utcOffsetMinutes ?? 0)
  const device = consentTo({ consent: key?.hardlock, day, struck: hardlocks.struck }, serial)
  if (typeof device === 'string') return false
  const verifier = verifiersFor(hardlocks, device, member).find((each) => each.challenge === challenge)
  const claim = { says: 'leads', cluster: core.incarnation, term: core.stampTerm, member, serial } as const
  return verifier !== undefined && isSigned(verifier, claim, signature)
}
