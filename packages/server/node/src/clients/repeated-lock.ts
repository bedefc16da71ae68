import type { CommandRequest } from '@tranca/protocol'

/**
 * Returns the detail for a refusal if a lock request names the same lock twice, or undefined if it does not. Older
 * client libraries can send such a request, but misread the response: they would conclude that the lock was lost after
 * its first acquisition.
 */
export function repeatedLock(operation: CommandRequest): object | undefined {
  for (const part of operation.op === 'bundle' ? operation.parts : [operation]) {
    if (part.op !== 'lock.acquire') continue
    const seen = new Set<string>()
    for (const [at, { name }] of part.locks.entries()) {
      if (seen.has(name)) return { field: `locks[${at}].name`, value: name, expected: 'no value twice' }
      seen.add(name)
    }
  }
  return undefined
}
