import {
  createCipheriv,
  createHash,
  createHmac,
  diffieHellman,
  generateKeyPairSync,
  randomBytes,
} from 'node:crypto'
import type { AnswerHash } from '../hardlock.ts'
import { keyObjectOf, nameOf, pointOf, secretPrivate, secretPublic } from './keys.ts'
import { sized, u32 } from './wire.ts'

/** A secret that only one TPM can open, in the form that its `Import` accepts. */
export interface WrappedSecret {
  readonly publicArea: Buffer
  readonly duplicate: Buffer
  readonly seed: Buffer
}

/**
 * Wraps a secret for the TPM whose storage key has that public area, without any TPM (TPM 2.0, part 1, section 23.3.2
 * and annex C.6). The customer's machine never sees the secret: it is used inside the TPM only.
 *
 * @param secret `limits.secretSize` bytes
 * @param attributes of the secret; by default those of this version
 * @throws RangeError if `storageKey` is none
 */
export function wrapSecret(
  storageKey: Buffer,
  secret: Uint8Array,
  attributes?: number,
  hash?: AnswerHash,
): WrappedSecret {
  const point = pointOf(storageKey)
  const seedValue = randomBytes(32)
  const unique = createHash('sha256').update(seedValue).update(secret).digest()
  const publicArea = secretPublic(unique, attributes, hash)
  const name = nameOf(publicArea)

  const ephemeral = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const jwk = ephemeral.publicKey.export({ format: 'jwk' })
  const [x, y] = [Buffer.from(jwk.x!, 'base64url'), Buffer.from(jwk.y!, 'base64url')]
  const shared = diffieHellman({ privateKey: ephemeral.privateKey, publicKey: keyObjectOf(point) })
  const seed = createHash('sha256')
    .update(u32(1))
    .update(shared)
    .update('DUPLICATE\0')
    .update(x)
    .update(point.x)
    .digest()

  const cipher = createCipheriv('aes-128-cfb', kdf(seed, 'STORAGE', name, 128), Buffer.alloc(16))
  const secretArea = sized(secretPrivate(seedValue, secret))
  const encrypted = Buffer.concat([cipher.update(secretArea), cipher.final()])
  const integrity = createHmac('sha256', kdf(seed, 'INTEGRITY', Buffer.alloc(0), 256))
    .update(encrypted)
    .update(name)
    .digest()
  return {
    publicArea,
    duplicate: Buffer.concat([sized(integrity), encrypted]),
    seed: Buffer.concat([sized(x), sized(y)]),
  }
}

/** KDFa (TPM 2.0, part 1, section 11.4.10.2), for what one HMAC-SHA-256 gives. */
function kdf(key: Uint8Array, label: string, context: Uint8Array, bits: number): Buffer {
  return createHmac('sha256', key)
    .update(u32(1))
    .update(`${label}\0`)
    .update(context)
    .update(u32(bits))
    .digest()
    .subarray(0, bits / 8)
}
