import { createConnection, createServer, type Server, type Socket } from 'node:net'
import { type Address, parseAddress } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import { limits } from '../limits.ts'
import type { Cancel } from './clock.ts'
import type { CertificateRefusal, Identity, ShownCertificate } from './identity.ts'
import { adopt, ownReads } from './own-reads.ts'

/**
 * A byte stream between two processes. The only guarantee is that bytes arrive in order, or else the stream closes. The
 * simulator has its own implementation.
 */
export interface Stream {
  /** Queues bytes for sending. The stream owns the buffer afterwards, so the caller must not change it. */
  write(bytes: Uint8Array): void
  /**
   * The number of bytes that `write` has accepted but not yet passed to the operating system. They may stay queued for
   * a while, and no event reports when this number falls.
   */
  readonly backlog: number
  /**
   * True while the send buffer is full. `onDrain` is then called once the buffer is empty. A writer may wait for
   * `onDrain` only while this flag is true.
   */
  readonly isFull: boolean
  readonly remote: string
  /**
   * For an outgoing connection: true once the TCP connection is established. The TLS handshake may not be complete yet.
   */
  readonly isReached?: boolean
  /** For an open outgoing connection: the remote IP address and port, which can be used again without a DNS lookup. */
  readonly reachedAt?: string | undefined
  /** For an accepted connection: the local address, as `host:port`. */
  readonly local?: string | undefined
  /**
   * The identity in the remote side's certificate, available once the stream is open. It is always undefined without
   * TLS.
   */
  readonly identity?: Identity | undefined
  /**
   * The details of the remote side's certificate. They are set only for an accepted connection that has an `identity`.
   */
  readonly certificate?: ShownCertificate | undefined
  /** The reason, as text, why the certificate that the remote side presented is not trusted. */
  readonly distrust?: string | undefined
  /**
   * The machine-readable reason why the remote side's certificate was refused, with the name that the certificate
   * claims.
   */
  readonly refusal?: CertificateRefusal | undefined
  /**
   * True if the remote side has not closed the connection: either it is still open, or it ended because the remote
   * machine was unreachable.
   */
  readonly isSilent?: boolean
  onData: ((chunk: Buffer) => void) | undefined
  /**
   * The callback for the end of the connection, called once. `code` is the system error code, such as ECONNREFUSED or
   * ECONNRESET, or empty after a clean close.
   */
  onClose: ((code: string) => void) | undefined
  onDrain: (() => void) | undefined
  pause(): void
  resume(): void
  close(): void
}

export interface Listener {
  readonly port: number
  close(): Promise<void>
}

/** The network layer, which accepts and opens connections. Addresses have the form `host:port`. */
export interface Transport {
  /** @param onConnection called for each TCP connection, also if it is refused or never completes a TLS handshake */
  listen(address: string, onStream: (stream: Stream) => void, onConnection?: () => void): Promise<Listener>
  /**
   * Opens a connection. The caller may write to the returned stream at once. A refused connection is reported as
   * `onClose('ECONNREFUSED')`.
   */
  dial(address: string, onOpen: () => void): Stream
  /**
   * Checks whether a machine is reachable: opens a TCP connection, sends nothing, and closes it.
   *
   * `answered` is also called if the connection is refused, and after a local failure such as a lack of file
   * descriptors, because neither shows that the machine is down.
   *
   * @returns a function that cancels the check
   */
  probe?(address: string, answered: () => void): Cancel
}

/**
 * A `Stream` on top of a TCP or TLS socket. The code that creates it must pass the data read from the socket to
 * `receive`.
 */
export class SocketStream implements Stream {
  onData: ((chunk: Buffer) => void) | undefined
  onClose: ((code: string) => void) | undefined
  onDrain: (() => void) | undefined
  readonly remote: string
  readonly local: string | undefined
  identity: Identity | undefined
  certificate: ShownCertificate | undefined
  distrust: string | undefined
  refusal: CertificateRefusal | undefined
  readonly #socket: Socket
  #code = ''

  constructor(socket: Socket, remote: string) {
    this.#socket = socket
    this.remote = remote
    this.local = endpoint(socket.localAddress, socket.localPort)
    socket.setNoDelay(true)
    socket.on('drain', () => this.onDrain?.())
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#code = error.code ?? 'ERROR'
    })
    socket.on('end', () => socket.destroy())
    socket.on('close', () => this.onClose?.(this.#code))
  }

  readonly receive = (chunk: Buffer): void => this.onData?.(chunk)

  get backlog(): number {
    return this.#socket.writableLength
  }

  get isFull(): boolean {
    return this.#socket.writableNeedDrain
  }

  get isSilent(): boolean {
    return !this.#socket.destroyed || unreachable.has(this.#code)
  }

  get isReached(): boolean {
    return !this.#socket.connecting
  }

  get reachedAt(): string | undefined {
    return endpoint(this.#socket.remoteAddress, this.#socket.remotePort)
  }

  write(bytes: Uint8Array): void {
    if (!this.#socket.destroyed) this.#socket.write(bytes)
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  close(): void {
    this.#socket.destroy()
  }
}

function endpoint(address: string | undefined, port: number | undefined): string | undefined {
  if (address === undefined || port === undefined) return undefined
  // Remove the prefix `::ffff:`, because a dual-stack listener reports IPv4 addresses as IPv4-mapped IPv6 addresses.
  return formatAddress({ host: address.replace(/^::ffff:/, ''), port })
}

/**
 * Makes a server listen on an address. Closing the returned listener also destroys the sockets in `open`, which must
 * contain all of the server's sockets, including those still in their handshake.
 */
export async function listenOn(
  server: Server,
  { host, port }: Address,
  open: ReadonlySet<Socket>,
  onConnection?: () => void,
): Promise<Listener> {
  if (onConnection) server.on('connection', onConnection).on('drop', onConnection)
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, 1024, () => {
      server.off('error', reject)
      resolve()
    })
  })
  const bound = server.address()
  return {
    port: typeof bound === 'object' && bound !== null ? bound.port : port,
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve())
        for (const socket of open) socket.destroy()
      }),
  }
}

/**
 * The socket options for TCP keep-alive, with which the operating system detects a remote machine that has disappeared
 * without closing the connection.
 */
export const keptAlive = { keepAlive: true, keepAliveInitialDelay: limits.keepAliveMs } as const

/** The socket error codes that mean that the remote machine did not respond at all. */
const unreachable: ReadonlySet<string | undefined> = new Set([
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'ENETUNREACH',
  'ENETDOWN',
  'ETIMEDOUT',
])

/** The production transport, over plain TCP. */
export const tcpTransport: Transport = {
  async listen(address, onStream, onConnection) {
    const { host, port } = parseAddress(address, { listen: true })
    const open = new Set<Socket>()
    const server = createServer({ ...keptAlive, noDelay: true, pauseOnConnect: true }, (accepted) => {
      const remote = `${accepted.remoteAddress}:${accepted.remotePort}`
      const socket = adopt(accepted, (chunk) => stream.receive(chunk)) ?? accepted
      const stream = new SocketStream(socket, remote)
      open.add(socket)
      socket.on('close', () => open.delete(socket))
      if (socket === accepted) socket.on('data', stream.receive).resume()
      onStream(stream)
    })
    return listenOn(server, { host, port }, open, onConnection)
  },
  dial(address, onOpen) {
    const options = { ...parseAddress(address, { listen: true }), ...keptAlive, noDelay: true }
    const socket = createConnection({ ...options, ...ownReads((chunk) => stream.receive(chunk)) })
    socket.on('connect', onOpen)
    const stream = new SocketStream(socket, address)
    return stream
  },
  probe(address, answered) {
    // Parse the address by hand, because it comes from a socket and may have an IPv6 zone. The parser for configured
    // addresses rejects zones.
    const colon = address.lastIndexOf(':')
    const host = address.slice(0, colon).replace(/^\[|\]$/g, '')
    const socket = createConnection({ host, port: Number(address.slice(colon + 1)) })
    socket.on('connect', () => {
      socket.destroy()
      answered()
    })
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      if (!unreachable.has(code)) answered()
    })
    return () => void socket.destroy()
  },
}
