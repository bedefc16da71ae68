import net, { type OnReadOpts, type Socket } from 'node:net'
import { type Address, isLoopback as isLoopbackAddress, parseAddress as parse } from '@tranca/protocol'
import { setTimeout } from '../runtime/real-time.ts'
import { dialHost } from './dial-host.ts'
import { EndedSockets } from './ended-sockets.ts'
import type { Wire, WireHandlers } from './wire.ts'

export type { Wire, WireHandlers }

/**
 * The network layer that opens byte connections to nodes. `dial` returns immediately. Events are reported through the
 * handlers, but never synchronously from inside `dial`, `write` or `close`. No handler is called after `close`.
 */
export interface Transport {
  /**
   * True if the transport is not encrypted. The client then sends its authentication token only to loopback addresses.
   */
  readonly isPlain?: boolean
  /**
   * Starts a connection to a node.
   *
   * @param attempt the number of earlier attempts for this address; it selects which IP address of a host name is tried
   *   first
   */
  dial(address: string, handlers: WireHandlers, attempt?: number): Wire
}

/** The TCP port that is used if a node's address has no port. */
export const defaultPort = 5555

/**
 * Parses an address of the form `host`, `host:port`, `[IPv6]` or `[IPv6]:port`. For any other text, throws a RangeError
 * that explains the problem.
 */
export function parseAddress(address: string): Address {
  return parse(address, { defaultPort })
}

/** Returns true for a loopback address, which is reachable only from this machine. */
export function isLoopback(address: string): boolean {
  return isLoopbackAddress(address, { defaultPort })
}

const lingerMs = 1_000

/**
 * The read buffer that all connections share. This is safe because the bytes of each read are consumed before the next
 * read on any connection.
 */
const readBuffer = Buffer.allocUnsafeSlow(64 * 1024)

const endedSockets = new EndedSockets({ setTimer: (callback, ms) => setTimeout(callback, ms).unref() })

/** The transport for unencrypted TCP, with Nagle's algorithm disabled. */
export const tcpTransport: Transport = {
  isPlain: true,
  dial(address, handlers, attempt) {
    const { host, port } = parseAddress(address)
    return dialHost(host, attempt, handlers, (ip, each) => dialTcp(ip, port, each))
  },
}

function dialTcp(host: string, port: number, handlers: WireHandlers): Wire {
  const options = { host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: 15_000 }
  return wireOf((onread) => net.connect({ ...options, onread }), 'connect', handlers)
}

/**
 * Wraps a TCP or TLS socket in the `Wire` interface.
 *
 * @param connect opens the socket, and must pass `onread` in the socket's options. Without that option, each read
 *   allocates a buffer and passes through a stream.
 */
export function wireOf(
  connect: (onread: OnReadOpts) => Socket,
  openEvent: 'connect' | 'secureConnect',
  handlers: WireHandlers,
): Wire {
  let failure: Error | undefined
  let live = true
  let isOpen = false
  const socket = connect({
    buffer: readBuffer,
    callback(size) {
      if (live) handlers.onData(readBuffer.subarray(0, size))
      return true
    },
  })
  if (openEvent === 'secureConnect') {
    socket.on('connect', () => {
      if (live) handlers.onReached?.()
    })
  }
  socket.on(openEvent, () => {
    isOpen = true
    if (live) handlers.onOpen()
  })
  socket.on('drain', () => {
    if (live) handlers.onDrain()
  })
  socket.on('error', (error) => {
    failure = error
  })
  const onClose = (): void => {
    if (!live) return
    live = false
    handlers.onClose(failure)
  }
  // Keep Node.js from closing this side of the socket automatically when the peer closes. That would cost a write to a
  // dead peer, and cause an error.
  socket.allowHalfOpen = true
  socket.on('end', () => {
    // The peer has closed the connection. If the handshake is unfinished, destroy the socket now, so that the `close`
    // event reports the error. Do the same if the socket has unsent bytes, so that they are not sent later.
    if (!isOpen || socket.writableLength > 0) return void socket.destroy()
    endedSockets.add(socket.unref())
    onClose()
  })
  socket.on('close', onClose)
  return {
    write(bytes) {
      if (live) socket.write(bytes)
    },
    get backlog() {
      return socket.writableLength
    },
    unref: () => void socket.unref(),
    knock: (onAnswer) => knockAt(socket, onAnswer),
    close(gently = false) {
      if (!live) return
      live = false
      if (!gently) {
        socket.destroy()
        return
      }
      // Close the socket gracefully, and destroy it after a delay, because the peer may never close its side. Neither
      // the socket nor the timer may keep the process running.
      socket.end()
      socket.unref()
      setTimeout(() => socket.destroy(), lingerMs).unref()
    },
  }
}

/**
 * Sends a knock (an empty TCP connection that tests whether a node runs) to the remote end of a socket. See
 * `Wire.knock`.
 */
function knockAt({ remoteAddress: host, remotePort: port }: Socket, onAnswer: () => void): () => void {
  if (host === undefined || port === undefined) return () => undefined
  const socket = net.connect({ host, port }).unref()
  // Ignore errors of this test connection. A failure counts as no answer, and the caller tries again.
  socket.on('error', () => undefined)
  socket.once('end', onAnswer).end().resume()
  return () => void socket.off('end', onAnswer).destroy()
}
