import { operation } from '../operation.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { metricValue, plainText, product } from './license-shapes.ts'

/**
 * Lets a client report the current number of items for an `onDemand` product, whose license limits a measured quantity
 * (a metric).
 */
export const licenseMetric = operation({
  code: 83,
  name: 'license.metric',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reports how many items the metric of an `onDemand` product has, in the installation type of the session. Each company reports its own value, and the sum counts. A value that raises the sum above the limit is refused.',
  fields: {
    product,
    value: documented(metricValue, 'Number of active items.'),
    company: optional(plainText, 'Company that the value is about; absent: all together.'),
    atMs: optional(
      count,
      'When the items were counted, milliseconds since 1970; absent: now. A value that is older than the known one changes nothing.',
    ),
  },
  result: {
    value: documented(count, 'Value of the company from now on.'),
    limit: count,
    exceeded: boolean,
    sum: optional(count, 'Of all companies.'),
  },
  example: { product: 4_177, value: 480, company: '01' },
  exampleResult: { value: 480, limit: 500, exceeded: false, sum: 480 },
})
