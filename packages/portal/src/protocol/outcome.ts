import { dayOf, type KeyFile, TEXT_BYTES_MAX } from '@tranca/license-key'
import { type ActivationCause, type ActivationRefusal, nonceHashOf } from '@tranca/license-key/activation'
import type { Undistributed } from '../api/index.ts'
import type { ContractRow } from '../installations/authorize.ts'
import type { InstallationRow } from '../installations/state.ts'
import type { Binding } from '../store/tables.ts'

/** The outcome of a cluster's request. A refusal is a value, so that its transaction still commits. */
export interface Outcome {
  readonly refusal?: ActivationRefusal
  readonly key?: KeyFile
  readonly notice?: ActivationCause
  readonly emergencyLeft?: number
  readonly needsUsage?: boolean
  readonly undistributed?: readonly Undistributed[]
  readonly hasMoreUnits?: boolean
}

export interface Found {
  readonly installation: InstallationRow
  readonly contract: ContractRow
}

export function refused(cause: ActivationCause, detail: Omit<ActivationRefusal, 'cause'> = {}): Outcome {
  const texts = Object.entries(detail).map(([name, text]) => [name, fitting(text)])
  return { refusal: { cause, ...Object.fromEntries(texts) } }
}

/** Shortens a text to the length that a signed answer allows. People's texts and clusters' names may be longer. */
function fitting(text: string): string {
  if (Buffer.byteLength(text) <= TEXT_BYTES_MAX) return text
  const letters = [...text].slice(0, TEXT_BYTES_MAX)
  while (Buffer.byteLength(letters.join('')) > TEXT_BYTES_MAX - Buffer.byteLength('…')) letters.pop()
  return `${letters.join('')}…`
}

/** Returns the refusal that every request gets once the installation has ended, or undefined. */
export function endOf({ installation, contract }: Found, nowMs: number): Outcome | undefined {
  const { utcOffsetMinutes, validUntil } = contract
  const day = (ms: number) => dayOf(ms, utcOffsetMinutes)
  const { state, releasedMs, revoked } = installation
  if (state === 'released') return refused('retired', { since: day(releasedMs ?? nowMs) })
  if (revoked !== null) return refused('revoked', { since: day(revoked.atMs), reason: revoked.reason })
  if (validUntil < day(nowMs)) return refused('ended', { since: validUntil })
  return undefined
}

/**
 * Returns true if an administrator has chosen the other copy of this cluster. Copies differ only in their last answer.
 */
export function isRefusedCopy(
  { refused }: Binding,
  { lastNonceHash, nonce }: { readonly lastNonceHash: string; readonly nonce: string },
): boolean {
  return [lastNonceHash, nonceHashOf(nonce)].some((hash) => refused.includes(hash))
}

/** Returns the refusal for an id that belongs to another cluster. */
export function blockedBy({ installation, contract }: Found): Outcome {
  const { cluster, boundMs } = installation.binding!
  return refused('blocked', { cluster, since: dayOf(boundMs, contract.utcOffsetMinutes) })
}
