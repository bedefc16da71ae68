import type { DutyRequest } from '../contract.ts'
import { memberId } from '../operations/shapes.ts'
import type { Reader } from '../wire/reader.ts'
import { leaderStart } from './leader-start.ts'
import { memberRemoved } from './member-removed.ts'

/**
 * Reads the two duties that had only one field in directories of format 1, and gives the later fields an empty value.
 * For any other duty it reads nothing and returns undefined.
 *
 * @param reader stands after the code
 */
export function readFormat1Duty(code: number, reader: Reader): DutyRequest | undefined {
  if (reader.left !== 1) return undefined
  if (code === leaderStart.code) return { op: 'leader.start', node: memberId.read(reader), nonce: '' }
  if (code === memberRemoved.code) return { op: 'member.removed', id: memberId.read(reader), wallMs: 0 }
  return undefined
}
