import type { Read } from '../operation.ts'

export const memberList: Read<'member.list'> = ({ members }) => {
  return { ok: true, value: { members: members.list().map((member) => ({ generation: 0, ...member })) } }
}
