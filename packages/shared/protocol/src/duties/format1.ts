import type { DutyRequest } from '../contract.ts'
import { memberId } from '../operations/shapes.ts'
import type { Reader } from '../wire/reader.ts'
import { leaderStart } from './leader-start.ts'
import { memberRemoved } from './member-removed.ts'

/**
 * Decodes the commands `leader.start` and `member.removed` as data directories of format 1 stored them, with only one
 * field. The fields that were added later get an empty value. For any other command, reads nothing and returns
 * undefined.
 *
 * @param reader positioned after the code of the command
 */
export function readFormat1Duty(code: number, reader: Reader): DutyRequest | undefined {
  if (reader.left !== 1) return undefined
  if (code === leaderStart.code) return { op: 'leader.start', node: memberId.read(reader), nonce: '' }
  if (code === memberRemoved.code) return { op: 'member.removed', id: memberId.read(reader), wallMs: 0 }
  return undefined
}
