import { FieldError } from '../field-error.ts'
import type { Chain } from './chain.ts'
import {
  checkDigitOf,
  digitsOf,
  digitsOfNumber,
  grouped,
  isChecked,
  isDigits,
  numberOf,
  typedDigits,
} from './crockford.ts'
import type { RefreshRequest } from './requests.ts'

// For places that no file may leave: the part of a refresh that its answer needs, short enough to be typed into the portal.
// Four groups are the nonce. The fifth has the counter (two digits), one digit of `lastNonceHash`, and the check digit, which
// also covers the installation id. A signed-in user types it, so it has no signature.

const NONCE_LENGTH = 16
const COUNTER_LENGTH = 2
const COUNTER_TURN = 32 ** COUNTER_LENGTH

export type RequestCodeFields = Pick<RefreshRequest, 'nonce' | 'counter' | 'lastNonceHash'>

/** A nonce that fits into a request code, from 16 random bytes. */
export function newNonce(random: Uint8Array): string {
  return digitsOf(random.subarray(0, NONCE_LENGTH))
}

/** Five groups of four characters. */
export function requestCodeOf(request: RequestCodeFields & Pick<RefreshRequest, 'installationId'>): string {
  const { nonce, counter, lastNonceHash, installationId } = request
  const digits = nonce + digitsOfNumber(counter, COUNTER_LENGTH) + hashDigitOf(lastNonceHash)
  return grouped(digits + checkDigitOf(coveredId(installationId) + digits))
}

/**
 * What a typed code says. The service completes the counter and the hash from the chain that it keeps.
 *
 * @throws {FieldError} the code is not complete, has a wrong character, or belongs to another installation
 */
export function readRequestCode(text: string, installationId: string, chain: Chain): RequestCodeFields {
  const digits = typedDigits(text)
  if (!isDigits(digits, NONCE_LENGTH + COUNTER_LENGTH + 2)) {
    throw new FieldError('code', text, '20 letters and digits, as tranca request --code shows them')
  }
  if (!isChecked(coveredId(installationId) + digits)) {
    throw new FieldError(
      'code',
      text,
      `the code of ${installationId}: a character is wrong, or it is another's`,
    )
  }
  const turned = numberOf(digits.slice(NONCE_LENGTH, NONCE_LENGTH + COUNTER_LENGTH))
  const near = chain.head.counter + 1
  // The counter is the one nearest to the expected one.
  const turns = Math.round((near - turned) / COUNTER_TURN)
  const counter = Math.max(1, turned + turns * COUNTER_TURN)
  const hashDigit = digits[NONCE_LENGTH + COUNTER_LENGTH]
  const before = [chain.head, ...chain.left].find(
    (branch) => branch.counter + 1 === counter && hashDigitOf(branch.nonceHash) === hashDigit,
  )
  return { nonce: digits.slice(0, NONCE_LENGTH), counter, lastNonceHash: before?.nonceHash ?? UNKNOWN_HASH }
}

const UNKNOWN_HASH = '0'.repeat(64)

function hashDigitOf(hash: string): string {
  return digitsOf(Buffer.from(hash.slice(0, 2), 'hex'))
}

/** Without its own check digit: with it, all ids would count the same. */
function coveredId(installationId: string): string {
  return typedDigits(installationId.replace(/^TR-/, '')).slice(0, -1)
}

/** Address that fills in the portal's page for request codes: a phone opens it from a QR code. */
export function requestLinkOf(page: string, installationId: string, code: string): string {
  // What stands after # stays in the browser.
  return `${page}#${installationId}/${code}`
}
