import { GENERATION_LEVEL } from '../levels.ts'
import type { Read } from '../operation.ts'

export const memberList: Read<'member.list'> = ({ members }) => {
  const none = members.core.level >= GENERATION_LEVEL && { generation: 0 }
  return { ok: true, value: { members: members.list().map((member) => ({ ...none, ...member })) } }
}
