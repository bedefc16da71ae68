import { HardlockError } from '../errors.ts'
import { limits } from '../limits.ts'
import { mustHaveBoth } from '../programmed.ts'

/** The content of a token file. */
export interface SoftToken {
  readonly serial: string
  readonly family: Buffer
  readonly device: Buffer
  /** It answers a challenge after this time, as a slow dongle does. Default 0. */
  readonly answerMs?: number
}

const FORMAT = 1
const SERIAL = /^soft-[0-9a-z-]{1,48}$/
const SECRET = new RegExp(`^[0-9a-f]{${2 * limits.secretSize}}$`)

/** The text of a token file: JSON, secrets in hexadecimal. */
export function formatToken({ serial, family, device, answerMs }: SoftToken): string {
  const secrets = { family: family.toString('hex'), device: device.toString('hex') }
  return `${JSON.stringify({ format: FORMAT, serial, ...secrets, answerMs }, undefined, 2)}\n`
}

/** @throws {HardlockError} FILE_DAMAGED, HALF_PROGRAMMED, NOT_PROGRAMMED; it never quotes what the file holds, for that may be a secret */
export function parseToken(text: string, file: string): SoftToken {
  const damaged = (what: string, cause?: unknown) =>
    new HardlockError('FILE_DAMAGED', `${file}: ${what}`, { cause })
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (cause) {
    throw damaged('expected JSON', cause)
  }
  if (typeof value !== 'object' || value === null) throw damaged('expected an object')
  const fields = value as Readonly<Record<string, unknown>>
  if (fields.format !== FORMAT) throw damaged(`field 'format': expected ${FORMAT}`)
  mustHaveBoth({ family: 'family' in fields, device: 'device' in fields }, file)
  const textOf = (field: string, pattern: RegExp, expected: string) => {
    const found = fields[field]
    if (typeof found === 'string' && pattern.test(found)) return found
    throw damaged(`field '${field}': expected ${expected}`)
  }
  const secretOf = (field: string) =>
    Buffer.from(textOf(field, SECRET, `${2 * limits.secretSize} hexadecimal digits`), 'hex')
  const { answerMs = 0 } = fields
  if (!Number.isInteger(answerMs) || Number(answerMs) < 0 || Number(answerMs) > limits.challengeMsMax) {
    throw damaged(`field 'answerMs': expected 0 to ${limits.challengeMsMax}`)
  }
  return {
    answerMs: Number(answerMs),
    serial: textOf('serial', SERIAL, "'soft-' and up to 48 letters, digits or dashes"),
    family: secretOf('family'),
    device: secretOf('device'),
  }
}
