import type { Ledger } from '@tranca/ledger'
import { jsonLine, syslogLine } from '@tranca/messages'
import type { Cancel } from '../environment/clock.ts'
import { endpointOf } from '../environment/history-target.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Security } from '../security/security.ts'

export type Target = NonNullable<Ledger['history']['target']>
export type Lines = ReturnType<Ledger['history']['after']>

/**
 * Sends lines of the history (audit trail) to a log server over one new connection, and calls `done` with the error
 * code, or with '' on success. Returns a function that cancels the delivery, or undefined if the delivery failed at
 * once.
 */
export function sendLines(
  { config, environment }: NodeContext,
  security: Pick<Security, 'ownKeys'>,
  { url, format, ca }: Target,
  lines: Lines,
  done: (failure: string) => void,
): Cancel | undefined {
  const endpoint = endpointOf(url)
  if (endpoint === undefined || environment.deliver === undefined) return void done('UNSUPPORTED')
  // By default, syslog over TLS prefixes each message with its length in octets (RFC 5425). The message is ASCII, so
  // the string length is that number. Over plain TCP, most receivers expect a line feed after each message instead.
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
