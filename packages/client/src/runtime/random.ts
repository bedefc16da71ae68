import { randomBytes } from 'node:crypto'

/**
 * The client's source of randomness. `bytes` is used for session keys and must not be guessable. `fraction` is used
 * only for jitter and need not be secure.
 */
export interface Random {
  bytes(count: number): Uint8Array
  /** Returns a random number that is at least 0 and less than 1. */
  fraction(): number
}

export const systemRandom: Random = {
  bytes: (count) => randomBytes(count),
  fraction: () => Math.random(),
}
