import { createHash, createPublicKey, type KeyObject } from 'node:crypto'
import type { AnswerHash } from '../hardlock.ts'
import { Reader, sized, u16, u32 } from './wire.ts'

/** Algorithms (TPM 2.0, part 2, section 6.3). */
export const Alg = {
  sha1: 0x0004,
  hmac: 0x0005,
  aes: 0x0006,
  keyedHash: 0x0008,
  sha256: 0x000b,
  null: 0x0010,
  ecc: 0x0023,
  cfb: 0x0043,
}
const P256 = 0x0003

/** fixedTPM, fixedParent, sensitiveDataOrigin, userWithAuth, noDA, restricted, decrypt. */
const STORAGE_ATTRIBUTES = 0x0003_0472
/**
 * userWithAuth, noDA, sign: it came from elsewhere. Without noDA, a TPM counts each power cut after the use of the key as a wrong
 * password, and locks itself after a few.
 */
const SECRET_ATTRIBUTES = 0x0004_0440
/** A stored clone file may lack noDA. */
const EARLIER_SECRET_ATTRIBUTES = 0x0004_0040

/** The public area of a storage key on P-256. The same TPM makes the same key of it each time, and stores nothing. */
export const storageTemplate: Buffer = Buffer.concat([
  u16(Alg.ecc),
  u16(Alg.sha256),
  u32(STORAGE_ATTRIBUTES),
  sized(Buffer.alloc(0)),
  u16(Alg.aes),
  u16(128),
  u16(Alg.cfb),
  u16(Alg.null),
  u16(P256),
  u16(Alg.null),
  sized(Buffer.alloc(0)),
  sized(Buffer.alloc(0)),
])

/** The public area of a secret that answers by HMAC, like a dongle's. `unique` binds the secret to it. */
export function secretPublic(
  unique: Uint8Array,
  attributes = SECRET_ATTRIBUTES,
  hash: AnswerHash = 'sha1',
): Buffer {
  return Buffer.concat([
    u16(Alg.keyedHash),
    u16(Alg.sha256),
    u32(attributes),
    sized(Buffer.alloc(0)),
    u16(Alg.hmac),
    u16(Alg[hash]),
    sized(unique),
  ])
}

/** The private area of such a secret. */
export function secretPrivate(seed: Uint8Array, secret: Uint8Array): Buffer {
  return Buffer.concat([u16(Alg.keyedHash), sized(Buffer.alloc(0)), sized(seed), sized(secret)])
}

/** How a TPM names what has that public area. */
export function nameOf(publicArea: Uint8Array): Buffer {
  return Buffer.concat([u16(Alg.sha256), createHash('sha256').update(publicArea).digest()])
}

/** Whether it is a key that this package makes: the storage key, or a secret. */
export function isOurs(publicArea: Buffer): boolean {
  const heads = [storageTemplate.subarray(0, -4), secretHead(SECRET_ATTRIBUTES)]
  return (
    heads.some((head) => startsWith(publicArea, head)) ||
    isEarlierSecret(publicArea) ||
    hashOf(publicArea) === 'sha256'
  )
}

/** The hash by which a secret answers. */
export function hashOf(publicArea: Buffer): AnswerHash {
  return startsWith(publicArea, secretHead(SECRET_ATTRIBUTES, 'sha256')) ? 'sha256' : 'sha1'
}

/** Whether it is a secret without noDA. */
export function isEarlierSecret(publicArea: Buffer): boolean {
  return startsWith(publicArea, secretHead(EARLIER_SECRET_ATTRIBUTES))
}

function secretHead(attributes: number, hash?: AnswerHash): Buffer {
  return secretPublic(Buffer.alloc(0), attributes, hash).subarray(0, -2)
}

function startsWith(bytes: Buffer, head: Buffer): boolean {
  return bytes.subarray(0, head.length).equals(head)
}

/** The point of a storage key. @throws RangeError on anything else */
export function pointOf(publicArea: Buffer): { x: Buffer; y: Buffer } {
  const head = storageTemplate.length - 4
  if (!publicArea.subarray(0, head).equals(storageTemplate.subarray(0, head))) {
    throw new RangeError('expected the public area of a storage key on P-256 as this program makes it')
  }
  const reader = new Reader(publicArea, head)
  const [x, y] = [reader.sized(), reader.sized()]
  // A TPM leaves out zeros at the front.
  return { x: padded(x), y: padded(y) }
}

/** @throws an Error of Node's if the point is not on the curve */
export function keyObjectOf({ x, y }: { x: Buffer; y: Buffer }): KeyObject {
  return createPublicKey({
    format: 'jwk',
    key: { kty: 'EC', crv: 'P-256', x: x.toString('base64url'), y: y.toString('base64url') },
  })
}

/** The serial of a TPM: no two have one storage key, and no clone of a disk takes it along. */
export function serialOf(publicArea: Uint8Array): string {
  return `tpm-${createHash('sha256').update(publicArea).digest('hex').slice(0, 24)}`
}

function padded(bytes: Buffer): Buffer {
  if (bytes.length > 32) throw new RangeError(`coordinate of ${bytes.length} bytes, expected at most 32`)
  return Buffer.concat([Buffer.alloc(32 - bytes.length), bytes])
}
