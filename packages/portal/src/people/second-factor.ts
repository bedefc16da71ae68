import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'

/** Codes of authenticator programs (RFC 6238): SHA-1, six digits, 30 seconds, which all of them know. */

const STEP_MS = 30_000
const DIGITS = 6
const SECRET_BYTES = 20
const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'

/** A new secret, in base32. */
export function newSecret(): string {
  const bits = [...randomBytes(SECRET_BYTES)].map((byte) => byte.toString(2).padStart(8, '0')).join('')
  return (bits.match(/.{5}/g) ?? []).map((five) => alphabet[Number.parseInt(five, 2)]).join('')
}

/**
 * The time step of a code, if it is right and newer than the last one used.
 *
 * @param lastStep no code works twice
 */
export function stepOfCode(
  secret: string,
  code: string,
  nowMs: number,
  lastStep: number,
): number | undefined {
  const given = Buffer.from(code.replace(/\s/g, ''))
  const now = Math.floor(nowMs / STEP_MS)
  // Clocks differ, and typing takes time.
  return [now - 1, now, now + 1].find((step) => {
    const right = Buffer.from(codeAt(secret, step))
    return step > lastStep && given.length === right.length && timingSafeEqual(given, right)
  })
}

/** The code of a time step; programs of tests use it as an authenticator does. */
export function codeAt(secret: string, step: number): string {
  const counter = Buffer.alloc(8)
  counter.writeBigUInt64BE(BigInt(step))
  const mac = createHmac('sha1', decode(secret)).update(counter).digest()
  const offset = mac[mac.length - 1]! & 0xf
  const number = (mac.readUInt32BE(offset) & 0x7fff_ffff) % 10 ** DIGITS
  return String(number).padStart(DIGITS, '0')
}

export const stepAt = (nowMs: number): number => Math.floor(nowMs / STEP_MS)

/** What an authenticator program reads from the QR code. */
export function uriOf(secret: string, email: string, vendor: string): string {
  const label = encodeURIComponent(`${vendor}:${email}`)
  // Authenticators show a plus as a plus, so a space must be %20.
  return `otpauth://totp/${label}?secret=${secret}&issuer=${encodeURIComponent(vendor)}`
}

function decode(secret: string): Buffer {
  const bits = [...secret].map((letter) => alphabet.indexOf(letter).toString(2).padStart(5, '0')).join('')
  return Buffer.from((bits.match(/.{8}/g) ?? []).map((eight) => Number.parseInt(eight, 2)))
}
