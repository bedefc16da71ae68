import { once } from 'node:events'
import * as net from 'node:net'
import * as tls from 'node:tls'
import { LOAD_TLS } from '@tranca/testbed/peers/peer'
import { readTls, tlsFromEnv } from '@tranca/testbed/tls'

const HOST = '127.0.0.1'
const contents = readTls(tlsFromEnv(LOAD_TLS))
const secureContext = contents && tls.createSecureContext(contents)

/** With mutual TLS if this process was given its files. */
export async function dial(
  port: number,
  options: Pick<net.SocketConstructorOpts, 'onread'> = {},
): Promise<net.Socket> {
  const address = { host: HOST, port, ...options }
  const socket = secureContext ? tls.connect({ ...address, secureContext }) : net.connect(address)
  await once(socket, secureContext ? 'secureConnect' : 'connect')
  return socket.setNoDelay(true)
}

export function listen(port: number, onSocket: (socket: net.Socket) => void): void {
  const server = contents
    ? tls.createServer({ ...contents, requestCert: true, noDelay: true }, onSocket)
    : net.createServer({ noDelay: true }, onSocket)
  server.listen(port, HOST)
}
