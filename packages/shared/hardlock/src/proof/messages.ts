import { limits } from '../limits.ts'

/** The proof that a candidate shows. It is JSON on the wire. */
export interface Proof {
  /** Of the device that it holds. Empty: it holds none, and asks to look after the cluster until somebody does. */
  readonly serial: string
  /**
   * Of the claim that it stands in this term, by the challenge of the verifier that each is for. For all that it has, since a
   * voter may lag.
   */
  readonly signatures: Readonly<Record<string, string>>
}

export type Doubt =
  /** Nothing was shown, or nothing that can be read. */
  | 'nothingShown'
  /** The license key in force does not list the device. */
  | 'unlisted'
  /** The vendor struck it, or an administrator of the customer. */
  | 'struck'
  /** A soft hardlock, and the license key does not allow one any more. */
  | 'softEnded'
  /** Another member shows the same device now. */
  | 'shownTwice'
  /** No answer to a challenge that this voter knows, or a wrong one. */
  | 'unproved'
  /** Somebody can lead who holds a hardlock. */
  | 'notNeeded'

/** Why a voter refuses, and which answers it would believe. */
export interface Demand {
  readonly doubt: Doubt
  /** Challenges for the secret of the family, and for that of the device itself. */
  readonly family: readonly string[]
  readonly device: readonly string[]
}

export function encode(message: Proof | Demand): Buffer {
  return Buffer.from(JSON.stringify(message))
}

/** Undefined for anything that no member sends. */
export function decodeProof(bytes: Uint8Array): Proof | undefined {
  const value = parse(bytes)
  if (typeof value?.serial !== 'string' || !isRecord(value.signatures)) return undefined
  return { serial: value.serial, signatures: value.signatures }
}

/** Undefined for anything that no member sends. */
export function decodeDemand(bytes: Uint8Array): Demand | undefined {
  const value = parse(bytes)
  if (typeof value?.doubt !== 'string' || !isList(value.family) || !isList(value.device)) return undefined
  return { doubt: value.doubt as Doubt, family: value.family, device: value.device }
}

function parse(bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined {
  if (bytes.length > limits.proofSizeMax) return undefined
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString('utf8'))
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

function isRecord(value: unknown): value is Record<string, string> {
  return typeof value === 'object' && value !== null && isList(Object.values(value))
}

function isList(value: unknown): value is string[] {
  return (
    Array.isArray(value) &&
    value.length <= limits.answersMax &&
    value.every((each) => typeof each === 'string')
  )
}
