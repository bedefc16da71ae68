import { FrameKind, frameHeadSize, messageTypes } from '@tranca/node'
import type { Random } from '@tranca/tool'

/** How often a message of Raft is lost, doubled or late, and by how much at most. */
export interface FrameFaults {
  lose: number
  double: number
  delay: number
  delayMs: number
}

export type PeerMessageName = (typeof messageTypes)[number] | 'other'

/** What the first frame of a write between members is. */
export function messageOf(bytes: Buffer): PeerMessageName {
  const isRaft = bytes.length > frameHeadSize && bytes[frameHeadSize - 1] === FrameKind.raft
  return (isRaft ? messageTypes[bytes[frameHeadSize]!] : undefined) ?? 'other'
}

/**
 * Raft promises to stand lost, doubled, late and overtaken messages; the other frames between members rest on
 * their order. So only writes that are Raft messages from end to end are meddled with.
 *
 * @returns what leaves instead, or undefined: nothing is changed
 */
export function meddle(
  bytes: Buffer,
  faults: FrameFaults,
  random: Random,
): { bytes: Buffer; lateMs: number }[] | undefined {
  if (faults.lose + faults.double + faults.delay === 0) return undefined
  const frames: Buffer[] = []
  for (let at = 0; at < bytes.length;) {
    if (bytes.length - at < frameHeadSize || bytes[at + 4] !== FrameKind.raft) return undefined
    const end = at + 4 + bytes.readUInt32BE(at)
    frames.push(bytes.subarray(at, end))
    at = end
  }
  const out: { bytes: Buffer; lateMs: number }[] = []
  for (const frame of frames) {
    if (random.chance(faults.lose)) continue
    const lateMs = random.chance(faults.delay) ? random.between(0.01, faults.delayMs) : 0
    out.push({ bytes: frame, lateMs })
    if (random.chance(faults.double)) out.push({ bytes: frame, lateMs: random.between(0.01, faults.delayMs) })
  }
  return out
}
