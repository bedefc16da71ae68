// Codes of authenticator apps (RFC 6238). The library's defaults are SHA-1, six digits and 30 seconds, which every app
// supports. Enrolled devices depend on these values.
import { HOTP, Secret, TOTP } from 'otpauth'

/** Returns a new secret of 20 bytes, in base 32. */
export const newSecret = (): string => new Secret({ size: 20 }).base32

export const stepAt = (nowMs: number): number => TOTP.counter({ timestamp: nowMs })

/**
 * Returns the time step of a right code. The steps before and after the current one count too, because clocks differ.
 *
 * @param lastStep the step of the last accepted code. Only later steps count, so that no code works twice.
 */
export function stepOfCode(
  secret: string,
  code: string,
  nowMs: number,
  lastStep: number,
): number | undefined {
  const totp = new TOTP({ secret })
  const token = code.replace(/\s/g, '')
  const delta = totp.validate({ token, timestamp: nowMs, window: 1, afterCounter: lastStep })
  return delta === null ? undefined : stepAt(nowMs) + delta
}

/** Returns the code that an authenticator app shows in this time step. Tests and the demo sign in with it. */
export const codeAt = (secret: string, step: number): string =>
  new HOTP({ secret }).generate({ counter: step })

/** Returns the address that an authenticator app reads from the QR code. */
export const uriOf = (secret: string, email: string, vendor: string): string =>
  new TOTP({ secret, label: email, issuer: vendor }).toString()
