import type { ConnectOptions, Transport } from '@tranca/client'
import { tlsTransport } from '@tranca/client/internal'

type Tls = NonNullable<ConnectOptions['tls']>

/**
 * Returns a TLS transport that opens each new connection with the certificates that are current at that moment. A busy
 * caller stays in use across a renewal of the certificate or a change of the certificate authority.
 */
export function currentTransport(current: () => Tls): Transport {
  let tls = current()
  let transport = tlsTransport(tls)
  return {
    dial(...given) {
      const now = current()
      if (now.ca !== tls.ca || now.cert !== tls.cert) {
        transport = tlsTransport(now)
        tls = now
      }
      return transport.dial(...given)
    },
  }
}
