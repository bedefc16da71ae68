import { duty } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command that raises the cluster's feature level once all members support the new level. Operations up to
 * that level may then be used.
 */
export const levelRaised = duty({
  code: 255,
  name: 'level.raised',
  doc: 'All members can do more: operations up to this feature level may be used from now on.',
  fields: { level: documented(count, 'Feature level; it only grows.') },
  result: { level: documented(count, 'The level in force.') },
  example: { level: 2 },
  exampleResult: { level: 2 },
})
