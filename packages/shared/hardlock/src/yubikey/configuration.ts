import { crc16 } from './crc.ts'

const SECRET_SIZE = 20

/*
 * A slot that answers challenges by HMAC-SHA-1:
 *
 *     configuration = fixed[16] uid[6] key[16] accessCode[6] fixedLength(1) ext(1) ticket(1) config(1) 0[2] ~crc16(2)
 *                     currentAccessCode[6]
 *
 * Of the secret's 20 bytes 16 stand in `key` and 4 at the start of `uid`.
 */
const UID_AT = 16
const KEY_AT = 22
const EXT_AT = 45
const CRC_AT = 50
const SIZE = 58

const EXT_SERIAL_BY_API = 0x04
const TICKET_CHALLENGE = 0x40
const CONFIG_HMAC = 0x22
/** Challenges of fewer than 64 bytes. */
const CONFIG_SHORT = 0x04

/** The settings of a slot for a hardlock: it answers without a finger, and accepts challenges of 32 bytes. */
export function hardlockConfiguration(secret: Uint8Array): Buffer {
  if (secret.length !== SECRET_SIZE) {
    throw new RangeError(`secret of ${secret.length} bytes, expected ${SECRET_SIZE}`)
  }
  const out = Buffer.alloc(SIZE)
  out.set(secret.subarray(0, 16), KEY_AT)
  out.set(secret.subarray(16), UID_AT)
  out[EXT_AT] = EXT_SERIAL_BY_API
  out[EXT_AT + 1] = TICKET_CHALLENGE
  out[EXT_AT + 2] = CONFIG_HMAC | CONFIG_SHORT
  out.writeUInt16LE(0xffff & ~crc16(out.subarray(0, CRC_AT)), CRC_AT)
  return out
}
