import type { Ledger } from '@tranca/ledger'
import { type KeyPair, keyPairOfSeed } from '@tranca/license-key'
import {
  type ActivateRequest,
  type ActivationMember,
  nonceHashOf,
  publicKeyOfPem,
  type RefreshRequest,
  type SignedRequest,
  signRequest,
} from '@tranca/license-key/activation'

/**
 * The description of the cluster that is sent to the vendor's license service, where people use it to recognize the
 * cluster.
 */
export interface Sender {
  readonly cluster: string
  readonly members: readonly ActivationMember[]
  readonly version: string
}

type Identity = NonNullable<Ledger['licenses']['identity']>

/** Builds a version 4 UUID from 16 random bytes. */
export function uuidOf(random: Uint8Array): string {
  const bytes = Buffer.from(random)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

export function keyPairOf({ seed }: Identity): KeyPair {
  return keyPairOfSeed(Buffer.from(seed, 'base64'))
}

/**
 * Builds and signs the request that activates the cluster at the vendor's license service. The nonce and the time come
 * from the ledger's record of the pending activation, so a retry repeats the same request.
 */
export function activateRequestOf(
  identity: Identity & { readonly begun: NonNullable<Identity['begun']> },
  sender: Sender,
  more: Pick<ActivateRequest, 'code' | 'replaces'>,
): SignedRequest<ActivateRequest> {
  const { clusterUuid, begun } = identity
  const { privateKeyPem, publicKeyPem } = keyPairOf(identity)
  const { installationId, nonce, wallMs } = begun
  const sentAt = new Date(wallMs).toISOString()
  const publicKey = publicKeyOfPem(publicKeyPem)
  return signRequest(
    {
      format: 1,
      kind: 'activate',
      installationId,
      clusterUuid,
      nonce,
      sentAt,
      publicKey,
      ...sender,
      ...more,
    },
    privateKeyPem,
  )
}

/** Builds and signs the request for a new license key, from the pending refresh that the ledger records. */
export function refreshRequestOf(
  identity: Identity & {
    readonly binding: NonNullable<Identity['binding']>
    readonly asked: NonNullable<Identity['asked']>
  },
  sender: Sender,
  more: Pick<RefreshRequest, 'serial' | 'usage' | 'lent'>,
): SignedRequest<RefreshRequest> {
  const { clusterUuid, binding, asked } = identity
  const { installationId, counter, lastNonce } = binding
  return signRequest(
    {
      format: 1,
      kind: 'refresh',
      installationId,
      clusterUuid,
      nonce: asked.nonce,
      sentAt: new Date(asked.wallMs).toISOString(),
      counter: counter + 1,
      lastNonceHash: nonceHashOf(lastNonce),
      ...sender,
      ...more,
    },
    keyPairOf(identity).privateKeyPem,
  )
}
