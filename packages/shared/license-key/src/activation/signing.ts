import { readable } from '../canonical.ts'
import { pemOfPublicKey } from '../public-key.ts'
import { type Refusal, refuse, refuseFor } from '../refusal.ts'
import { signBody, verifySigned } from '../signature.ts'
import { checkSigned, parseSigned, type Signed } from '../signed-text.ts'
import { checkVendorSigned, type Succession, type VendorSigned } from '../succession-shape.ts'
import { vendorRefusal } from '../vendor-trust.ts'
import { type ActivationAnswer, checkAnswer } from './answers.ts'
import { type ActivationRequest, checkRequest } from './requests.ts'

export type SignedRequest<R extends ActivationRequest = ActivationRequest> = Signed<R>
export type SignedAnswer = VendorSigned<ActivationAnswer>

/**
 * Why a message is not accepted:
 * - `invalid`, `damaged`, `unknownFormat`: as for key files;
 * - `otherKey`: signed by another cluster, or by another vendor;
 * - `otherRequest`: a signed answer, but not to this request.
 */
export type MessageCause = 'invalid' | 'damaged' | 'unknownFormat' | 'otherKey' | 'otherRequest'

export type ReadRequest = { readonly ok: true; readonly request: SignedRequest } | Refusal<MessageCause>
export type ReadAnswer = { readonly ok: true; readonly answer: ActivationAnswer } | Refusal<MessageCause>

const checkSignedRequest = checkSigned(checkRequest)
const checkSignedAnswer = checkVendorSigned(checkAnswer)

/** The cluster signs each request with its own key. An invalid body throws a `FieldError`. */
export function signRequest<R extends ActivationRequest>(
  body: R,
  clusterPrivateKeyPem: string,
): SignedRequest<R> {
  return signBody(checkRequest(body, 'body') as R, clusterPrivateKeyPem)
}

/** Reads the text of a request, as it was sent or as a file has it. The signature is not checked. */
export function parseRequest(content: string | Uint8Array): ReadRequest {
  const read = parseMessage(content, checkSignedRequest)
  return read.ok ? { ok: true, request: read.message } : read
}

/**
 * Whether this cluster signed exactly this request.
 *
 * @param publicKey as in `activate`: for that request its own, for all others the one that the service has kept
 */
export function verifyRequest(request: SignedRequest, publicKey: string): ReadRequest {
  return refusalOf(request, pemOfPublicKey(publicKey)) ?? { ok: true, request }
}

/** The vendor signs each answer, also a refusal. An invalid body throws a `FieldError`. */
export function signAnswer(body: ActivationAnswer, vendorPrivateKeyPem: string): SignedAnswer {
  return signBody(checkAnswer(body, 'body'), vendorPrivateKeyPem)
}

/**
 * Reads an answer, and checks that this vendor gave it to exactly this request. Its key gets the successions of the answer,
 * so that it is a whole key file.
 *
 * @param followed as for `verifyKey`
 */
export function readAnswerTo(
  asked: Pick<ActivationRequest, 'kind' | 'installationId' | 'nonce'>,
  content: string | Uint8Array,
  vendorPublicKeyPem: string,
  followed: readonly Succession[] = [],
): ReadAnswer {
  const read = parseMessage(content, checkSignedAnswer)
  if (!read.ok) return read
  const refused = vendorRefusal(read.message, vendorPublicKeyPem, followed)
  if (refused !== undefined)
    return { ...refused, cause: refused.cause === 'otherVendor' ? 'otherKey' : refused.cause }
  const { body, successions } = read.message
  const answer = successions && body.key ? { ...body, key: { ...body.key, successions } } : body
  const expected = { to: asked.kind, installationId: asked.installationId, nonce: asked.nonce }
  for (const field of ['to', 'installationId', 'nonce'] as const) {
    if (answer[field] !== expected[field]) {
      return refuse('otherRequest', `body.${field}`, answer[field], `${expected[field]}, as in the request`)
    }
  }
  return { ok: true, answer }
}

/** The text of a request or an answer for a file that people carry. */
export function formatMessage(message: SignedRequest | SignedAnswer): string {
  return readable(message)
}

type Parsed<M> = { readonly ok: true; readonly message: M } | Refusal<MessageCause>

/** Over HTTP a message is plain JSON; a file has the readable form, in which a changed byte is found. */
function parseMessage<M>(
  content: string | Uint8Array,
  check: (value: unknown, field: string) => M,
): Parsed<M> {
  const text = typeof content === 'string' ? content : Buffer.from(content).toString()
  if (!text.trimStart().startsWith('{"')) {
    const read = parseSigned(text, check)
    return read.ok ? { ok: true, message: read.key } : read
  }
  try {
    return { ok: true, message: check(JSON.parse(text), '') }
  } catch (error) {
    if (error instanceof SyntaxError) return refuse('damaged', 'message', text, 'JSON')
    return refuseFor('invalid', error)
  }
}

function refusalOf(signed: Signed<unknown>, publicKeyPem: string): Refusal<MessageCause> | undefined {
  const { state, keyId } = verifySigned(signed, publicKeyPem)
  if (state === 'good') return undefined
  return state === 'otherKey'
    ? refuse('otherKey', 'keyId', signed.keyId, `${keyId}, the key of this cluster`)
    : refuse('damaged', 'signature', signed.signature, `the signature of ${keyId} over this body`)
}
