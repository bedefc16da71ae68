import { operation } from '../operation.ts'
import { grant } from './license-shapes.ts'
import { owner } from './shapes.ts'

/** Reports that a license grant is still in use, which restarts its idle timeout. */
export const licenseRenew = operation({
  code: 82,
  name: 'license.renew',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Says that a grant is in use. Its idle time begins again.',
  fields: { owner, grant },
  result: {},
  example: { owner: 'u1', grant: 812 },
  exampleResult: {},
})
