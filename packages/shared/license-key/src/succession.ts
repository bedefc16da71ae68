import { createHash } from 'node:crypto'
import { pemOfPublicKey, publicKeyOfPem } from './public-key.ts'
import { KeyMaterialError, keyIdOf, publicKeyOf, signBody, verifySigned } from './signature.ts'
import type { Signed } from './signed-text.ts'
import type { Succession, VendorSigned } from './succession-shape.ts'

/** The same as `keyIdOf`, for the line inside of a PEM file. Never throws. */
export function keyIdOfLine(publicKey: string): string {
  return createHash('sha256')
    .update(Buffer.from(publicKey, 'base64').subarray(-32))
    .digest('hex')
    .slice(0, 16)
}

export function signSuccession(predecessorPrivatePem: string, successorPrivatePem: string): Succession {
  const keys = {
    predecessor: publicKeyOfPem(publicKeyOf(predecessorPrivatePem)),
    successor: publicKeyOfPem(publicKeyOf(successorPrivatePem)),
  }
  return {
    ...keys,
    signature: signBody(statementOf(keys), predecessorPrivatePem).signature,
    countersignature: signBody(statementOf(keys), successorPrivatePem).signature,
  }
}

/** Whether both keys have signed it. Never throws. */
export function isGenuine(succession: Succession): boolean {
  const body = statementOf(succession)
  const isBy = (publicKey: string, signature: string): boolean => {
    const pem = pemOfPublicKey(publicKey)
    return verifySigned({ body, signature, keyId: keyIdOf(pem) }, pem).state === 'good'
  }
  try {
    const { predecessor, successor, signature, countersignature } = succession
    return isBy(predecessor, signature) && isBy(successor, countersignature)
  } catch (error) {
    if (error instanceof KeyMaterialError) return false
    throw error
  }
}

/** The place of the first succession that is not genuine, or does not lead on towards this key; -1: the chain is whole. */
export function brokenLinkOf(chain: readonly Succession[], keyId: string): number {
  return chain.findIndex((succession, at) => {
    const next = chain[at + 1]
    const leadsOn =
      next === undefined
        ? keyIdOfLine(succession.successor) === keyId
        : succession.successor === next.predecessor
    return !leadsOn || !isGenuine(succession)
  })
}

/** An empty list is left out. */
export function withSuccessions<S extends Signed<unknown>>(
  signed: S,
  successions: readonly Succession[] = [],
): S & Pick<VendorSigned<unknown>, 'successions'> {
  return successions.length === 0 ? signed : { ...signed, successions }
}

function statementOf({ predecessor, successor }: Pick<Succession, 'predecessor' | 'successor'>) {
  return { format: 1, kind: 'succession', predecessor, successor }
}

/** A vendor's service of release 0.6.0 or older sends successions only to a cluster whose nonce begins with this. */
const FOLLOWS = 'F0110W'

/** A random nonce of at least 16 characters, changed to say that the answer may have successions. */
export function followerNonce(nonce: string): string {
  return FOLLOWS + nonce.slice(FOLLOWS.length)
}
