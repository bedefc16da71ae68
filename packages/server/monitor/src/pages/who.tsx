import { Two } from '@tranca/web'
import { useMonitor } from './context.ts'

/** The port of a caller is another one each time, and says nothing to people; nor does the IPv6 form of an IPv4 address. */
export const withoutPort = (address: string): string =>
  address.replace(/:\d+$/, '').replace(/::ffff:(?=\d+\.)/i, '')

/** Who did something, as the cluster writes it: the person, then the program and its address. */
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
