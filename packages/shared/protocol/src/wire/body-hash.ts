/**
 * Returns a hash of a request's operation code and encoded fields. The hash distinguishes the retry of a request from
 * another request that reuses its id by mistake. A client that deliberately produces a collision harms only its own
 * session.
 *
 * All members compute the hash from the same bytes, so the algorithm must never change. It is FNV-1a
 * (http://www.isthe.com/chongo/tech/comp/fnv/) with the finalizer of MurmurHash3. The result has 31 bits, which
 * JavaScript engines store without an allocation.
 */
export function bodyHash(code: number, buffer: Uint8Array, from: number, to: number): number {
  let hash = Math.imul(0x811c9dc5 ^ code, 0x01000193)
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ buffer[at]!, 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 1
}
