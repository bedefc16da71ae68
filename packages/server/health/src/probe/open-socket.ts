import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { isLoopback, parseAddress } from '@tranca/protocol'
import { type ProbeOptions, StepError, type Steps, systemFailure } from './steps.ts'

/**
 * Opens the socket of a probe, and records that as the steps `connect` and, with TLS, `tls`. The socket is closed when
 * the probe ends.
 */
export async function openSocket(
  steps: Pick<Steps, 'signal' | 'step'>,
  { address, tls, token }: ProbeOptions,
): Promise<Socket> {
  if (token !== undefined && tls === undefined && !isLoopback(address))
    throw new StepError('tokenWithoutTls', { step: 'tls' })
  const { host, port } = parseAddress(address)
  const ready = (socket: Socket, event: string) =>
    new Promise<Socket>((resolve, reject) => {
      steps.signal.addEventListener('abort', () => socket.destroy())
      if (steps.signal.aborted) socket.destroy()
      socket.once(event, () => resolve(socket))
      socket.on('error', (error) => reject(systemFailure(error)))
      socket.once('close', () => reject(new StepError('closed')))
    })
  const socket = await steps.step('connect', () => ready(connect({ host, port, noDelay: true }), 'connect'))
  if (tls === undefined) return socket
  const servername = tls.servername ?? (isIP(host) === 0 ? host : undefined)
  return steps.step('tls', () => ready(connectTls({ ...tls, socket, host, servername }), 'secureConnect'))
}
