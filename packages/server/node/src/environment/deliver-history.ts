import { createConnection, isIP } from 'node:net'
import { type ConnectionOptions, connect } from 'node:tls'
import type { Cancel } from './clock.ts'
import type { Endpoint } from './history-target.ts'

export interface Parcel {
  readonly endpoint: Endpoint
  readonly tls: Pick<ConnectionOptions, 'ca' | 'cert' | 'key'>
  readonly text: string
}

/**
 * The delay between sending the text and ending the connection. A syslog server that drops connections at once will
 * have done so within this time, so that failure is detected.
 */
const SETTLE_MS = 300
const TIMEOUT_MS = 15_000

/**
 * Sends text to a syslog server over a new connection.
 *
 * Syslog has no acknowledgments, so success is inferred from TCP: the server keeps the connection open until this side
 * ends it, and then closes it cleanly. A server that has left bytes unread resets the connection instead.
 *
 * @param done is called with '' on success, or with the reason for the failure. It is not called after a cancellation.
 */
export function deliver(
  { endpoint, tls, text }: Parcel,
  done: (failure: string) => void,
  timeoutMs = TIMEOUT_MS,
): Cancel {
  const { host, port, isTls } = endpoint
  const socket = isTls
    ? connect({ host, port, ...tls, minVersion: 'TLSv1.2', ...(isIP(host) === 0 && { servername: host }) })
    : createConnection({ host, port })
  let stage: 'connecting' | 'sending' | 'ending' | 'over' = 'connecting'
  let settling: NodeJS.Timeout | undefined
  const cancel = () => {
    stage = 'over'
    clearTimeout(deadline)
    clearTimeout(settling)
    socket.destroy()
  }
  const finish = (failure: string) => {
    if (stage === 'over') return
    cancel()
    done(failure)
  }
  const deadline = setTimeout(() => finish(stage === 'connecting' ? 'ETIMEDOUT' : 'NOT_READ'), timeoutMs)
  const end = () => {
    if (stage !== 'sending') return
    stage = 'ending'
    socket.end()
  }
  socket.once(isTls ? 'secureConnect' : 'connect', () => {
    stage = 'sending'
    socket.write(text, () => {
      // `setImmediate` lets pending socket events run before the connection is ended. So a close by the server is still
      // noticed if this process was paused during the delay.
      if (stage === 'sending') settling = setTimeout(() => setImmediate(end), SETTLE_MS)
    })
  })
  // A syslog server never sends data, so any response shows that a different service listens at this address.
  socket.on('data', () => finish('UNEXPECTED_ANSWER'))
  socket.on('error', (error: NodeJS.ErrnoException) => finish(error.code ?? 'ERROR'))
  socket.on('end', () => finish(stage === 'ending' ? '' : 'CLOSED_EARLY'))
  socket.on('close', () => finish('CLOSED_EARLY'))
  return cancel
}
