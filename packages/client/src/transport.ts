import net, { type OnReadOpts, type Socket } from 'node:net'
import { type Address, isLoopback as isLoopbackAddress, parseAddress as parse } from '@tranca/protocol'
import { dialHost } from './dial-host.ts'
import { EndedSockets } from './ended-sockets.ts'
import type { Wire, WireHandlers } from './wire.ts'

export type { Wire, WireHandlers }

/**
 * The way in which bytes reach a node. `dial` returns at once. Events are reported through the handlers, never from
 * inside `dial`, `write` or `close`. No handler is called after `close`.
 */
export interface Transport {
  /** Others may read what is sent beyond this machine: no token is sent there. */
  readonly isPlain?: boolean
  /** @param attempt how often the address was dialed before: decides which address of a name is tried first */
  dial(address: string, handlers: WireHandlers, attempt?: number): Wire
}

/** The port of the service if an address names none. */
export const defaultPort = 5555

/** Accepts `host`, `host:port`, `[IPv6]` or `[IPv6]:port`; throws a RangeError that says what is wrong. */
export function parseAddress(address: string): Address {
  return parse(address, { defaultPort })
}

/** True for addresses that only this machine reaches. */
export function isLoopback(address: string): boolean {
  return isLoopbackAddress(address, { defaultPort })
}

const lingerMs = 1_000

/** Shared by all connections: its content is used up before the next read of any of them. */
const readBuffer = Buffer.allocUnsafeSlow(64 * 1024)

/** Taken now, so that sockets are still freed after the tests of a program have used fake timers. */
const { setTimeout: setRealTimeout } = globalThis
const endedSockets = new EndedSockets({ setTimer: (callback, ms) => setRealTimeout(callback, ms).unref() })

/** Plain TCP without Nagle's delay. */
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
 * A socket of either kind as a wire.
 *
 * @param connect must pass `onread` on. Without it, each read allocates a buffer and passes through a stream.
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
  // Node would first end its own side, which costs a write to a dead peer and an error.
  socket.allowHalfOpen = true
  socket.on('end', () => {
    // A failed handshake still has to report its error, and unsent bytes must not leave later.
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
    close(gently = false) {
      if (!live) return
      live = false
      if (!gently) {
        socket.destroy()
        return
      }
      // The other end may never close its side. This must not keep the process running.
      socket.end()
      socket.unref()
      setTimeout(() => socket.destroy(), lingerMs).unref()
    },
  }
}
