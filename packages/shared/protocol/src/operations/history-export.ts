import { operation } from '../operation.ts'
import { boolean, count, oneOf, text } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

/** Sets the external log server to which the leader sends the cluster's history (audit trail). */
export const historyExport = operation({
  code: 194,
  name: 'history.export',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'From now on the leader sends each line of the history to this target. A new target first gets all lines that are kept.',
  fields: {
    target: documented(
      text({ max: 300, plain: true }),
      '`tls://HOST:PORT` or `tcp://HOST:PORT`, optionally with `?framing=lines` or `?framing=octets`; empty: none.',
    ),
    format: byDefault(oneOf('syslog', 'json'), 'syslog'),
    ca: byDefault(text({ max: 32_768 }), '', 'Authorities of the target, in PEM; empty: the public ones.'),
    insecure: byDefault(boolean, false, 'Allows `tcp` beyond loopback.'),
  },
  result: { line: documented(count, 'Id of the line that records this change.') },
  example: { target: '' },
  exampleResult: { line: 18 },
})
