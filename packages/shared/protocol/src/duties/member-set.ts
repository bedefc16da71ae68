import { duty } from '../operation.ts'
import { askedBy, memberId } from '../operations/shapes.ts'
import { address } from '../schema/address.ts'
import { name } from '../schema/scalars.ts'

/** The Raft log command that stores the name and addresses of a member in the ledger's list of members. */
export const memberSet = duty({
  code: 242,
  name: 'member.set',
  doc: 'Writes a member into the address book.',
  fields: { id: memberId, name, peer: address, client: address, by: askedBy },
  result: {},
  example: { id: 4, name: 'n4', peer: '10.0.0.4:5556', client: '10.0.0.4:5555' },
  exampleResult: {},
})
