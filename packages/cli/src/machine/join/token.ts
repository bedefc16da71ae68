import { createHash } from 'node:crypto'

/** What a new machine needs to find its cluster, to recognize it, and to prove that it was invited. */
export interface JoinToken {
  /** The host of the member that has issued the token. */
  readonly host: string
  /** The beginning of the certificate authority's fingerprint, in hexadecimal. */
  readonly pin: string
  /** The random secret that proves the invitation, in hexadecimal. */
  readonly secret: string
  /** The time at which the token expires. The token's text keeps only whole seconds. */
  readonly endsMs: number
}

export const PIN_SIZE = 16
export const SECRET_SIZE = 12
const PREFIX = 'tranca1.'
const END_AT = PIN_SIZE + SECRET_SIZE
const HOST_AT = END_AT + 4
const CHECK_SIZE = 2

/** Encodes a join token as one base64url word: pin, secret, expiry (32-bit seconds), host, and a checksum. */
export function formatToken({ endsMs, host, pin, secret }: JoinToken): string {
  const end = Buffer.alloc(HOST_AT - END_AT)
  end.writeUInt32BE(Math.floor(endsMs / 1_000))
  const body = Buffer.concat([Buffer.from(pin + secret, 'hex'), end, Buffer.from(host)])
  return PREFIX + Buffer.concat([body, checksum(body)]).toString('base64url')
}

/** Decodes a join token. Returns undefined if the text is not one, or was not copied exactly. */
export function parseToken(text: string): JoinToken | undefined {
  const body = Buffer.from(text.slice(PREFIX.length), 'base64url').subarray(0, -CHECK_SIZE)
  if (body.length <= HOST_AT) return undefined
  const token = {
    host: body.toString('utf8', HOST_AT),
    pin: body.toString('hex', 0, PIN_SIZE),
    secret: body.toString('hex', PIN_SIZE, END_AT),
    endsMs: body.readUInt32BE(END_AT) * 1_000,
  }
  return formatToken(token) === text ? token : undefined
}

function checksum(body: Buffer): Buffer {
  return createHash('sha256').update(body).digest().subarray(0, CHECK_SIZE)
}
