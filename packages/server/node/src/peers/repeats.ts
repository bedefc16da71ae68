import type { Message } from '@tranca/raft-ts'

/**
 * Returns the Raft messages for one member without the appends whose entries a later append in the list also contains.
 * Raft resends a probing append for each heartbeat response. A member that was paused for some seconds sends hundreds
 * of responses at once, and each would cause the same megabyte to be sent. Dropping a message is safe, because Raft
 * tolerates lost messages.
 */
export function withoutRepeats(messages: readonly Message[]): readonly Message[] {
  /**
   * The number of entries in the appends that come later in the list, keyed by the log index after which each append
   * starts.
   */
  const later = new Map<number, number>()
  const kept: Message[] = []
  for (let at = messages.length - 1; at >= 0; at--) {
    const message = messages[at]!
    if (message.type === 'append') {
      const count = later.get(message.index)
      if (count !== undefined && count >= message.entries.length) continue
      later.set(message.index, message.entries.length)
    }
    kept.push(message)
  }
  return kept.reverse()
}
