import type { Read } from '../operation.ts'

/**
 * From this feature level on, a machine that replaces a member's machine gets a higher generation number, by which the
 * old machine is refused.
 */
const GENERATION_LEVEL = 5

export const memberList: Read<'member.list'> = ({ members }) => {
  const none = members.core.level >= GENERATION_LEVEL && { generation: 0 }
  return { ok: true, value: { members: members.list().map((member) => ({ ...none, ...member })) } }
}
