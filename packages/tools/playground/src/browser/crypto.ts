import { Buffer } from 'node:buffer'
import { ed25519 } from '@noble/curves/ed25519.js'
import { hmac } from '@noble/hashes/hmac.js'
import { sha1 } from '@noble/hashes/legacy.js'
import { sha256 } from '@noble/hashes/sha2.js'

// The part of node:crypto that a member uses, for browsers: their own functions answer later, and the ledger cannot wait.

const hashes = { sha1, sha256 } as const
type HashName = keyof typeof hashes

interface State {
  update(bytes: Uint8Array): unknown
  digest(): Uint8Array
}

class Digest {
  readonly #state: State

  constructor(state: State) {
    this.#state = state
  }

  update(data: string | Uint8Array): this {
    this.#state.update(bytesOf(data))
    return this
  }

  digest(encoding?: BufferEncoding): Buffer | string {
    const digest = Buffer.from(this.#state.digest())
    return encoding === undefined ? digest : digest.toString(encoding)
  }
}

export function createHash(name: HashName): Digest {
  return new Digest(hashes[name].create())
}

export function createHmac(name: HashName, key: string | Uint8Array): Digest {
  return new Digest(hmac.create(hashes[name], bytesOf(key)))
}

export function hash(name: HashName, data: string | Uint8Array, encoding: BufferEncoding = 'hex') {
  return createHash(name).update(data).digest(encoding)
}

export function timingSafeEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, at) => byte === b[at])
}

export function randomBytes(count: number): Buffer {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(count)))
}

export function randomInt(end: number): number {
  return Math.floor(Math.random() * end)
}

/** RFC 8410: what stands before the 32 bytes of an Ed25519 key. */
const heads = { pkcs8: '302e020100300506032b657004220420', spki: '302a300506032b6570032100' } as const
const size = 32

/** An Ed25519 key: the only kind that license keys have. */
class Key {
  readonly asymmetricKeyType = 'ed25519'
  readonly type: 'private' | 'public'
  readonly bytes: Uint8Array

  constructor(type: Key['type'], bytes: Uint8Array) {
    this.type = type
    this.bytes = bytes
  }

  export({ type, format }: { type?: keyof typeof heads; format: 'der' | 'pem' | 'jwk' }) {
    if (format === 'jwk') return { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(this.bytes).toString('base64') }
    const der = Buffer.concat([Buffer.from(heads[type ?? 'spki'], 'hex'), this.bytes])
    if (format === 'der') return der
    const label = `${this.type.toUpperCase()} KEY`
    return `-----BEGIN ${label}-----\n${der.toString('base64')}\n-----END ${label}-----\n`
  }
}

export function createPrivateKey(source: string | { key: Uint8Array }): Key {
  return new Key('private', lastBytes(source))
}

export function createPublicKey(source: string | { key: Uint8Array } | Key): Key {
  const isPrivate = source instanceof Key && source.type === 'private'
  if (isPrivate) return new Key('public', ed25519.getPublicKey(source.bytes))
  return source instanceof Key ? source : new Key('public', lastBytes(source))
}

export function sign(_: null, data: Uint8Array, key: Key): Buffer {
  return Buffer.from(ed25519.sign(bytesOf(data), key.bytes))
}

export function verify(_: null, data: Uint8Array, key: Key, signature: Uint8Array): boolean {
  return ed25519.verify(bytesOf(signature), bytesOf(data), key.bytes)
}

function lastBytes(source: string | { key: Uint8Array }): Uint8Array {
  const der =
    typeof source === 'string' ? Buffer.from(source.replace(/-----.*?-----|\s/g, ''), 'base64') : source.key
  return Uint8Array.from(der.subarray(der.length - size))
}

function bytesOf(data: string | Uint8Array): Uint8Array {
  return typeof data === 'string' ? Uint8Array.from(Buffer.from(data)) : Uint8Array.from(data)
}
