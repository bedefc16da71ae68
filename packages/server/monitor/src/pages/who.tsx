import { Two } from '@tranca/web'
import { useMonitor } from './context.ts'

/**
 * Shortens a caller's address for people. It drops the port, which changes each time, and the IPv6 prefix of an IPv4
 * address.
 */
export const withoutPort = (address: string): string =>
  address.replace(/:\d+$/, '').replace(/::ffff:(?=\d+\.)/i, '')

/** Shows who did something. The cluster records the person, then the program and its address. */
export function Who({ by }: { by: string }) {
  const { texts } = useMonitor()
  const [who = '', ...from] = by.split(', ')
  return by === '' ? (
    <span class="quiet">{texts.audit.itself}</span>
  ) : (
    <span title={from.join(', ')}>
      <Two first={who} second={withoutPort(from.join(', '))} />
    </span>
  )
}
