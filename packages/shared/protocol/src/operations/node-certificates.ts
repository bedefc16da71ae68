import { operation } from '../operation.ts'
import { map } from '../schema/containers.ts'
import { clusterOnly, owned } from '../schema/ownership.ts'
import { boolean, text, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { many, wallMs } from './shapes.ts'

const client = map({
  name: word,
  role: word,
  endMs: documented(wallMs, 'When its certificate ends.'),
  authority: documented(word, 'Fingerprint of the authority that signed it.'),
  seenMs: documented(wallMs, 'When the client last used it.'),
  isConnected: documented(boolean, 'A connection with it is open now. False for clients of the HTTP port.'),
})

const certificates = map({
  clients: byDefault(
    many(owned(client, ({ name }) => ({ credential: name }))),
    [],
    'For each client of the last two days: the certificates of its open connections, and the last one that it used. The earliest end comes first.',
  ),
  authorities: byDefault(
    many(map({ fingerprint: documented(word, 'SHA-256 of the certificate, in hex.'), endMs: wallMs })),
    [],
    'The authorities that the node accepts. Empty: no TLS.',
  ),
  issuer: byDefault(word, '', "Fingerprint of the authority that signed the node's own certificate."),
  renewal: optional(
    clusterOnly(text({ max: 65_536 })),
    'What `tranca cert renew --due` on this machine says to the other members. Absent: the member does not renew its own certificate.',
  ),
})

/**
 * Returns the certificate authorities that a node accepts, the issuer of its own certificate, and the certificates that
 * its clients have presented.
 */
export const nodeCertificates = operation({
  code: 187,
  name: 'node.certificates',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'The authorities that this node accepts, and the certificates of its clients.',
  fields: {},
  result: { certificates },
  example: {},
  exampleResult: {
    certificates: {
      clients: [
        {
          name: 'appserver-1',
          role: 'client',
          endMs: 1_826_798_400_000,
          authority: '5f1c0ade'.repeat(8),
          seenMs: 1_795_262_400_000,
          isConnected: true,
        },
      ],
      authorities: [{ fingerprint: '5f1c0ade'.repeat(8), endMs: 2_079_086_400_000 }],
      issuer: '5f1c0ade'.repeat(8),
    },
  },
})
