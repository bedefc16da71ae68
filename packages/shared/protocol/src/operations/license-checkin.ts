import { operation } from '../operation.ts'
import { readField } from '../schema/containers.ts'
import { oneOf } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grant } from './license-shapes.ts'
import { owner } from './shapes.ts'

const status = documented(
  oneOf('released', 'shared', 'resting', 'lingering'),
  'State of the unit after the check-in: free, still in use by others who share it, kept for reuse, or kept for its consumer.',
)

/** Releases a license grant that a checkout created. */
export const licenseCheckin = operation({
  code: 81,
  name: 'license.checkin',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives a grant back.',
  fields: { owner, grant },
  result: { status },
  example: { owner: 'u1', grant: 812 },
  exampleResult: { status: 'released' },
  build: (reader) => ({
    op: 'license.checkin',
    owner: readField(reader, owner),
    grant: readField(reader, grant),
  }),
  buildResult: (reader) => ({ status: readField(reader, status) }),
})
