/**
 * The messages between a cluster with an identity and the vendor's service. Pure, like the rest of the package.
 *
 * A request is `POST`ed as JSON to the service's URL and one of `activationPaths`: a body that the cluster has signed. The
 * answer is JSON too: a body that the vendor has signed, with the request's nonce. Its status is 200, or that of its refusal in
 * `activationRefusals`. Only answers without a body from this list (a proxy's page, 500, 503) are not signed.
 *
 * @example the service
 * const read = parseRequest(text)
 * const verified = read.ok ? verifyRequest(read.request, keptPublicKey) : read
 * const { verdict, chain } = followChain(kept, request.body, now)
 * signAnswer({ format: 1, kind: 'answer', to: 'refresh', installationId, nonce, answeredAt, key }, vendorPrivateKeyPem)
 */

/** Relative to the URL of the service. */
export const activationPaths = {
  activate: 'v1/activate',
  refresh: 'v1/refresh',
  emergency: 'v1/emergency',
  release: 'v1/release',
  confirm: 'v1/confirm',
} as const

/** Page of the portal for places that no file may leave. After `#` come the id and the code: see `requestLinkOf`. */
export const REQUEST_CODE_PATH = 'offline'

export { checkPublicKey, pemOfPublicKey, publicKeyOfPem } from '../public-key.ts'
export { keyIdsOf } from '../signature.ts'
export type { ActivationAnswer } from './answers.ts'
export {
  type Branch,
  beginChain,
  type Chain,
  type Followed,
  followChain,
  markOf,
  markOfBranch,
  nonceHashOf,
  settleChain,
} from './chain.ts'
export {
  CODE_RANDOM_BYTES,
  checkInstallationId,
  checkOneTimeCode,
  ID_RANDOM_BYTES,
  isInstallationId,
  newInstallationId,
  newOneTimeCode,
} from './installation-id.ts'
export { ACTIVATION_SIZE_MAX, LENT_ROWS_MAX, TRUSTED_KEYS_MAX } from './limits.ts'
export {
  type ActivationCause,
  type ActivationRefusal,
  activationCauses,
  activationRefusals,
  refusalText,
  vendorRefusalText,
} from './refusals.ts'
export {
  newNonce,
  type RequestCodeFields,
  readRequestCode,
  requestCodeOf,
  requestLinkOf,
} from './request-code.ts'
export type {
  ActivateRequest,
  ActivationKind,
  ActivationMember,
  ActivationRequest,
  ConfirmRequest,
  EmergencyRequest,
  LentUnits,
  RefreshRequest,
  ReleaseRequest,
} from './requests.ts'
export {
  formatMessage,
  type MessageCause,
  parseRequest,
  type ReadAnswer,
  type ReadRequest,
  readAnswerTo,
  type SignedAnswer,
  type SignedRequest,
  signAnswer,
  signRequest,
  verifyRequest,
} from './signing.ts'
