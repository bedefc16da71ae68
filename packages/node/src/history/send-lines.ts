import type { Ledger } from '@tranca/ledger'
import { jsonLine, syslogLine } from '@tranca/messages'
import type { Cancel } from '../environment/clock.ts'
import { endpointOf } from '../environment/history-target.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Security } from '../security/security.ts'

export type Target = NonNullable<Ledger['history']['target']>
export type Lines = ReturnType<Ledger['history']['after']>

/** Sends lines of the history over one new connection. Returns undefined if it has failed at once. */
export function sendLines(
  { config, environment }: NodeContext,
  security: Pick<Security, 'ownKeys'>,
  { url, format, ca }: Target,
  lines: Lines,
  done: (failure: string) => void,
): Cancel | undefined {
  const endpoint = endpointOf(url)
  if (endpoint === undefined || environment.deliver === undefined) return void done('UNSUPPORTED')
  // RFC 5425 counts octets, and the line is ASCII. Over plain TCP, most receivers expect the line feed.
  const { framing = format === 'syslog' && endpoint.isTls ? 'octets' : 'lines' } = endpoint
  const framed = (line: Lines[number]) => {
    const message = (format === 'json' ? jsonLine : syslogLine)(config.cluster, line)
    return framing === 'octets' ? `${message.length} ${message}` : `${message}\n`
  }
  try {
    const tls = endpoint.isTls ? { ...security.ownKeys?.(), ...(ca !== '' && { ca }) } : {}
    return environment.deliver({ endpoint, tls, text: lines.map(framed).join('') }, done)
  } catch (error) {
    return void done((error as NodeJS.ErrnoException).code ?? 'ERROR')
  }
}
