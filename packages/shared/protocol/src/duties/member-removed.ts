import { duty } from '../operation.ts'
import { askedBy, memberId, wallMs } from '../operations/shapes.ts'

/** The Raft log command that deletes a member from the ledger's list of members and their addresses. */
export const memberRemoved = duty({
  code: 243,
  name: 'member.removed',
  doc: 'Takes a member out of the address book.',
  fields: { id: memberId, wallMs, by: askedBy },
  result: {},
  example: { id: 4, wallMs: 1_795_262_400_000 },
  exampleResult: {},
})
