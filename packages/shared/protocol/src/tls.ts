import { constants } from 'node:crypto'
import type { SecureContextOptions } from 'node:tls'

/**
 * The TLS options of every server that also accepts TLS 1.2, which .NET Framework and OpenEdge need because they lack
 * TLS 1.3. The options allow only ciphers with forward secrecy and authenticated encryption (RFC 9325, section 4.2).
 * They disable session tickets and renegotiation, so that a revoked client cannot resume an earlier TLS session.
 */
export const withTls12: SecureContextOptions = {
  minVersion: 'TLSv1.2',
  ciphers: [
    'TLS_AES_256_GCM_SHA384',
    'TLS_CHACHA20_POLY1305_SHA256',
    'TLS_AES_128_GCM_SHA256',
    'ECDHE-ECDSA-AES256-GCM-SHA384',
    'ECDHE-RSA-AES256-GCM-SHA384',
    'ECDHE-ECDSA-AES128-GCM-SHA256',
    'ECDHE-RSA-AES128-GCM-SHA256',
  ].join(':'),
  secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
}
