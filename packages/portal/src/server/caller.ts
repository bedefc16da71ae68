import type { Exchange } from '@tranca/http'

const loopback = /^(127\.|::1$|::ffff:127\.)/

/**
 * Where the caller is. A proxy on this machine says it in `X-Forwarded-For`; its last address is the one that the proxy itself
 * has seen. Anybody else could write what he likes there.
 */
export function addressOf(exchange: Exchange): string {
  const { remote } = exchange
  const forwarded = loopback.test(remote) ? exchange.header('x-forwarded-for') : undefined
  return forwarded?.split(',').at(-1)?.trim().slice(0, 64) || remote
}
