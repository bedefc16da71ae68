import { operations, type ResultOf } from '@tranca/protocol'
import { withStuckHolders } from '../src/clients/stuck-holders.ts'
import { type Right, Rights } from '../src/security/rights.ts'
import { visible } from '../src/security/visible.ts'

/** An examination as the client with this name gets it. */
export function examinationFor(name: string, examination: object, rights: readonly Right[] = []) {
  const restriction = new Rights(rights).restrictionOf({ name, role: 'client' })
  const answer = { examination } as ResultOf<'node.examine'>
  const { fields } = operations['node.examine'].result
  return withStuckHolders(visible(answer, fields, (one) => restriction?.maySee(one) ?? true)).examination
}
