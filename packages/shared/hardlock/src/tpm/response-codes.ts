import type { HardlockErrorCode } from '../errors.ts'

/*
 * Response codes (TPM 2.0, part 2, section 6.6). In one of format 1, the low six bits say what is wrong, and the other
 * bits say which parameter, handle or session it is.
 */
const FORMAT_ONE = 0x80
const ERROR_MASK = 0x3f

const LOCKOUT = 0x921
const COMMAND_CODE = 0x143
/** TPM_E_COMMAND_BLOCKED: Windows writes it into a response in place of the TPM. */
export const COMMAND_BLOCKED = 0x8028_0400

/** AUTH_FAIL, BAD_AUTH. */
const WRONG_PASSWORD: readonly number[] = [0x0e, 0x22]
/** ASYMMETRIC, ATTRIBUTES, HASH, KEY_SIZE, MODE, TYPE, SCHEME, SYMMETRIC, CURVE. */
const NOT_IMPLEMENTED: readonly number[] = [0x01, 0x02, 0x03, 0x07, 0x09, 0x0a, 0x12, 0x16, 0x26]
const INTEGRITY = 0x1f
/** VALUE, SIZE, INSUFFICIENT, BINDING, ECC_POINT. */
const MALFORMED: readonly number[] = [0x04, 0x15, 0x1a, 0x25, 0x27]

/**
 * Why a TPM refused a command.
 *
 * @param command.asOwner it carried the owner's password
 * @param command.ofClone its parameters came from a clone
 */
export function causeOf(result: number, command: { asOwner: boolean; ofClone: boolean }): HardlockErrorCode {
  if (result === LOCKOUT) return 'TPM_LOCKED'
  if (result === COMMAND_BLOCKED) return 'BLOCKED'
  if (result === COMMAND_CODE) return 'UNSUPPORTED'
  if (result > 0xfff || (result & FORMAT_ONE) === 0) return 'REFUSED'
  const error = result & ERROR_MASK
  if (command.asOwner && WRONG_PASSWORD.includes(error)) return 'OWNER_PASSWORD'
  if (NOT_IMPLEMENTED.includes(error)) return 'UNSUPPORTED'
  if (command.ofClone && error === INTEGRITY) return 'WRONG_DEVICE'
  return command.ofClone && MALFORMED.includes(error) ? 'FILE_DAMAGED' : 'REFUSED'
}
