import type { Outcome } from '../keeper.ts'
import { limits } from '../limits.ts'
import type { ShortLease } from '../machine.ts'

/**
 * A request to the helper, the process that adds and removes the virtual address. Each request is one line of JSON, and
 * requests are carried out in order. The answer is an `Outcome` with the number of the request. The address and the
 * interface are fixed when the helper starts, so a request cannot name others.
 *
 * - `renew`: take or keep the address until the given moment of the machine's monotonic clock. The kernel removes
 *   the address at `untilMs`. The helper removes it earlier, when the lease (`leasedMs`) or the still shorter lease
 *   (`short`) ends.
 * - `drop`: remove the address.
 * - `probe`: find out which machine answers at the address, and whether this machine could take it.
 */
export type Request = { readonly number: number } & (
  | {
      readonly op: 'renew'
      readonly untilMs: number
      readonly leasedMs?: number
      readonly short?: ShortLease | undefined
    }
  | { readonly op: 'drop' }
  | { readonly op: 'probe' }
)

/** What the helper says: first its process id, and then answers. */
export type Reply = { readonly began: number } | { readonly number: number; readonly outcome: Outcome }

/** @returns undefined for half a line: a helper that was killed may leave one */
export function readReply(line: string): Reply | undefined {
  try {
    return JSON.parse(line) as Reply
  } catch {
    return undefined
  }
}

export function writeReply(reply: Reply): string {
  // The line break before it ends what another process may have left.
  return `${'began' in reply ? '\n' : ''}${JSON.stringify(reply)}\n`
}

/** Splits the received text into lines. */
export class Lines {
  #held = ''

  /** @throws RangeError if a line is longer than the limit */
  read(chunk: string, onLine: (line: string) => void): void {
    const lines = (this.#held + chunk).split('\n')
    this.#held = lines.pop() ?? ''
    if (this.#held.length > limits.lineSizeMax) {
      throw new RangeError(`a line of more than ${limits.lineSizeMax} characters`)
    }
    for (const line of lines) onLine(line)
  }
}
