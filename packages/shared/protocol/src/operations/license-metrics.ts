import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { installation, many, wallMs } from './shapes.ts'

const metric = struct({
  company: documented(word, 'Empty: all companies together.'),
  value: count,
  atMs: documented(wallMs, 'When the items were counted.'),
  by: optional(word, 'Who reported the value.'),
})

/** Lists the value that each company has reported for the metric (the licensed quantity) of an `onDemand` product. */
export const licenseMetrics = operation({
  code: 223,
  name: 'license.metrics',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The values that companies have reported for the metric of an `onDemand` product, in the order of their names. Their sum counts.',
  fields: { product, installation },
  result: { metrics: many(metric) },
  example: { product: 4_177, installation: 'production' },
  exampleResult: {
    metrics: [{ company: '01', value: 480, atMs: 1_795_262_400_000, by: 'erp, 10.0.0.9:51324' }],
  },
})
