import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  verify,
} from 'node:crypto'
import { checkBody, type KeyBody } from './body.ts'
import { canonicalize } from './canonical.ts'
import type { KeyFile } from './key-file.ts'
import type { Signed } from './signed-text.ts'
import { checkValidation, type Validation, type ValidationFile } from './validation.ts'

/** A key that cannot be used to sign or verify. The message never contains a part of it. */
export class KeyMaterialError extends Error {
  readonly code: 'PRIVATE_KEY_INVALID' | 'PUBLIC_KEY_INVALID'

  constructor(code: KeyMaterialError['code'], expected: string) {
    super(`the ${code === 'PRIVATE_KEY_INVALID' ? 'private' : 'public'} key is not ${expected}`)
    this.name = 'KeyMaterialError'
    this.code = code
  }
}

export interface KeyPair {
  /** PKCS #8, PEM: secret. */
  readonly privateKeyPem: string
  /** SubjectPublicKeyInfo, PEM: for the configuration of the nodes. */
  readonly publicKeyPem: string
  readonly keyId: string
}

export function generateKeyPair(): KeyPair {
  return pairOf(generateKeyPairSync('ed25519'))
}

/** The key pair of 32 random bytes. The same bytes always give the same pair. */
export function keyPairOfSeed(seed: Uint8Array): KeyPair {
  const der = Buffer.concat([PKCS8_PREFIX, seed])
  const privateKey = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
  return pairOf({ privateKey, publicKey: createPublicKey(privateKey) })
}

/** An Ed25519 key in PKCS #8 (RFC 8410, section 7), without its 32 bytes. */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')

function pairOf({ privateKey, publicKey }: { privateKey: KeyObject; publicKey: KeyObject }): KeyPair {
  return {
    privateKeyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    publicKeyPem: publicKey.export({ type: 'spki', format: 'pem' }).toString(),
    keyId: idOf(publicKey),
  }
}

/** The first 16 hex digits of SHA-256 over the 32 bytes of the public key. */
export function keyIdOf(publicKeyPem: string): string {
  return idOf(readPublic(publicKeyPem))
}

/** The ids of all public keys in a file. */
export function keyIdsOf(publicKeysPem: string): string[] {
  return [...new Set(readPublics(publicKeysPem).map(idOf))]
}

/** All public keys in a file, each as the line inside of a PEM file. */
export function publicKeysOf(publicKeysPem: string): string[] {
  return readPublics(publicKeysPem).map((key) =>
    key.export({ type: 'spki', format: 'der' }).toString('base64'),
  )
}

/** The public key that belongs to a private one, PEM. */
export function publicKeyOf(privateKeyPem: string): string {
  return createPublicKey(readPrivate(privateKeyPem)).export({ type: 'spki', format: 'pem' }).toString()
}

/**
 * Signs a body. An invalid body throws a `FieldError`, an unusable key a `KeyMaterialError`. The same body and key
 * always give the same file.
 */
export function signKey(body: KeyBody, privateKeyPem: string): KeyFile {
  return signBody(checkBody(body, 'body'), privateKeyPem)
}

/** Signs the answer to a validation; an invalid body throws a `FieldError`. */
export function signValidation(body: Validation, privateKeyPem: string): ValidationFile {
  return signBody(checkValidation(body, 'body'), privateKeyPem)
}

/** The body must have been checked. */
export function signBody<B>(body: B, privateKeyPem: string): Signed<B> {
  const privateKey = readPrivate(privateKeyPem)
  const signature = sign(null, Buffer.from(canonicalize(body)), privateKey).toString('base64')
  return { body, signature, keyId: idOf(createPublicKey(privateKey)) }
}

export interface SignatureVerdict {
  readonly state: 'good' | 'damaged' | 'otherKey'
  /** Of the public key that was used for the check. */
  readonly keyId: string
}

export function verifySigned(signed: Signed<unknown>, publicKeyPem: string): SignatureVerdict {
  const publicKeys = readPublics(publicKeyPem)
  const publicKey = publicKeys.find((each) => idOf(each) === signed.keyId) ?? publicKeys[0]!
  const keyId = idOf(publicKey)
  if (signed.keyId !== keyId) return { state: 'otherKey', keyId }
  const bytes = Buffer.from(canonicalize(signed.body))
  const isGood = verify(null, bytes, publicKey, Buffer.from(signed.signature, 'base64'))
  return { state: isGood ? 'good' : 'damaged', keyId }
}

function idOf(publicKey: KeyObject): string {
  const { x } = publicKey.export({ format: 'jwk' })
  return createHash('sha256')
    .update(Buffer.from(x ?? '', 'base64url'))
    .digest('hex')
    .slice(0, KEY_ID_LENGTH)
}

const KEY_ID_LENGTH = 16

function readPrivate(pem: string): KeyObject {
  let key: KeyObject
  try {
    key = createPrivateKey(pem)
  } catch {
    // The cause is omitted, because it may quote the text that it could not read.
    throw new KeyMaterialError('PRIVATE_KEY_INVALID', 'a private key in PEM form')
  }
  if (key.asymmetricKeyType !== 'ed25519') throw new KeyMaterialError('PRIVATE_KEY_INVALID', 'an Ed25519 key')
  return key
}

/** A signer that changes its key has two for a time: the file has one after the other. */
function readPublics(pem: string): KeyObject[] {
  const blocks = pem.match(/-----BEGIN PUBLIC KEY-----[^-]+-----END PUBLIC KEY-----/g) ?? []
  // A private key among them is refused with the whole.
  return blocks.length < 2 || /PRIVATE KEY/.test(pem) ? [readPublic(pem)] : blocks.map(readPublic)
}

function readPublic(pem: string): KeyObject {
  // Node would accept a private key as its public half. Refuse it: a private key must not be stored with public keys.
  if (/PRIVATE KEY/.test(pem))
    throw new KeyMaterialError('PUBLIC_KEY_INVALID', 'public: it is the private one')
  let key: KeyObject
  try {
    key = createPublicKey(pem)
  } catch {
    throw new KeyMaterialError('PUBLIC_KEY_INVALID', 'a public key in PEM form')
  }
  if (key.asymmetricKeyType !== 'ed25519') throw new KeyMaterialError('PUBLIC_KEY_INVALID', 'an Ed25519 key')
  if (isOfSmallOrder(key)) throw new KeyMaterialError('PUBLIC_KEY_INVALID', 'a point of large order')
  return key
}

/**
 * Points of small order in all their encodings, without the sign bit (RFC 8032, section 5.1.2). Anybody can sign for such a
 * key, without a private one.
 */
const SMALL_ORDER = new Set([
  '0000000000000000000000000000000000000000000000000000000000000000',
  '0100000000000000000000000000000000000000000000000000000000000000',
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
  'edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
  'eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
])

function isOfSmallOrder(publicKey: KeyObject): boolean {
  const point = Buffer.from(publicKey.export({ format: 'jwk' }).x ?? '', 'base64url')
  point[31] = (point[31] ?? 0) & 0x7f
  return SMALL_ORDER.has(point.toString('hex'))
}
