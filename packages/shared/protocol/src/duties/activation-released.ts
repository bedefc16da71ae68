import { duty } from '../operation.ts'
import { installationId } from '../operations/activation-shapes.ts'
import { askedBy } from '../operations/shapes.ts'

/**
 * The Raft log command that records that the cluster has given up its installation id (its registration at the vendor).
 */
export const activationReleased = duty({
  code: 227,
  name: 'activation.released',
  doc: 'The installation id was given up: the installed key gives out no more licenses.',
  fields: { installationId, by: askedBy },
  result: {},
  example: { installationId: 'TR-7K2M-9QXA-C4WD-0T6E', by: 'ana' },
  exampleResult: {},
})
