import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import type { Day } from './calendar.ts'
import {
  type ConsentedDevice,
  type HardlockConsent,
  isSoftSerial,
  type Verifier,
} from './hardlock-consent.ts'

/**
 * What a member says and signs with its hardlock. It names everything that it is true for, so whoever hears it can use it
 * for nothing else.
 */
export interface HardlockClaim {
  /** It wants to lead in that term, or it does. */
  readonly says: 'stands' | 'leads'
  /** The incarnation of the cluster. */
  readonly cluster: string
  readonly term: number
  readonly member: number
  /** Of the device. */
  readonly serial: string
}

/** What the members know about hardlocks. All of it is in the ledger. */
export interface HardlockFacts {
  /** Of the license key in force; undefined: no hardlock is asked for. */
  readonly consent: HardlockConsent | undefined
  /** The calendar day of the license key. */
  readonly day: Day
  /** To which member each device was enrolled, by its serial. It proved then which device it is. */
  readonly enrolled: ReadonlyMap<string, number>
  /** Verifiers for the secret that all clones share, which the last leaders left; the newest last. */
  readonly escrows: readonly Verifier[]
  /** Devices that the customer's administrators struck. */
  readonly struck: ReadonlySet<string>
}

/** The device as the license key lists it, or why it does not count. */
export function consentTo(
  { consent, day, struck }: Pick<HardlockFacts, 'consent' | 'day' | 'struck'>,
  serial: string,
): ConsentedDevice | 'struck' | 'unlisted' | 'softEnded' {
  if (consent?.struck?.includes(serial) || struck.has(serial)) return 'struck'
  const device = consent?.devices.find((each) => each.serial === serial)
  if (device === undefined) return 'unlisted'
  if (isSoftSerial(serial) && !(day <= (consent?.softUntil ?? ''))) return 'softEnded'
  return device
}

/**
 * The verifiers by which a member proves that it has this device now. The license key's own say which device it is, but
 * they are old: a member could have kept the answers. So they serve to enroll the device. After that, the member proves
 * itself by what the last leaders left, which is new and shows that it has a clone. One such verifier is not enough: it may
 * have come a moment ago, and members need the time to ask their devices. With the second one, all have answered the first.
 */
export function verifiersFor(
  { enrolled, escrows }: Pick<HardlockFacts, 'enrolled' | 'escrows'>,
  device: ConsentedDevice,
  member: number,
): readonly Verifier[] {
  return enrolled.get(device.serial) === member && escrows.length > 1 ? escrows : device.verifiers
}

/** The bytes that are signed. */
export function claimBytes({ says, cluster, term, member, serial }: HardlockClaim): Buffer {
  return Buffer.from(JSON.stringify(['tranca hardlock', says, cluster, term, member, serial]))
}

/**
 * The last signatures that were good. Members show them to each other before an election, and again in it: a check costs a
 * millisecond or two on a busy machine, and clients would wait for it.
 */
const good = new Set<string>()
const GOOD_MAX = 256

/** Whether the device that this verifier is for has signed the claim. Never throws, whatever the signature is. */
export function isSigned(
  { publicKey }: Pick<Verifier, 'publicKey'>,
  claim: HardlockClaim,
  signature: string,
): boolean {
  const bytes = claimBytes(claim)
  const checked = JSON.stringify([publicKey, signature, bytes.toString()])
  if (good.has(checked)) return true
  try {
    if (!verify(null, bytes, readPoint(publicKey), Buffer.from(signature, 'base64'))) return false
  } catch {
    return false
  }
  if (good.size >= GOOD_MAX) good.clear()
  good.add(checked)
  return true
}

/** The head of a public key of Ed25519 (RFC 8410, section 4); 32 bytes follow. */
const HEAD = Buffer.from('302a300506032b6570032100', 'hex')

/** The last keys: OpenSSL takes longer to read a key than to check a signature. */
const points = new Map<string, KeyObject>()

function readPoint(base64: string): KeyObject {
  const known = points.get(base64)
  if (known !== undefined) return known
  const key = Buffer.concat([HEAD, Buffer.from(base64, 'base64')])
  const point = createPublicKey({ key, format: 'der', type: 'spki' })
  if (points.size >= GOOD_MAX) points.clear()
  points.set(base64, point)
  return point
}
