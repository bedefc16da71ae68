/**
 * The content of the string in the header `Tranca-Session`. Anyone who has this string, and the credentials that opened
 * the session, can use the session.
 */
export interface SessionRef {
  readonly session: number
  readonly ttlMs: number
  readonly key: Uint8Array
}

export function writeSession({ session, ttlMs, key }: SessionRef): string {
  return `${session}-${ttlMs}-${key.toHex()}`
}
