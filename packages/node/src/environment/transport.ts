import { createConnection, createServer, type Server, type Socket } from 'node:net'
import { type Address, parseAddress } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import { limits } from '../limits.ts'
import type { Cancel } from './clock.ts'
import type { CertificateRefusal, Identity, ShownCertificate } from './identity.ts'
import { adopt, ownReads } from './own-reads.ts'

/**
 * A stream between two processes. Bytes arrive in order or the stream closes;
 * nothing else is promised. The simulator brings its own.
 */
export interface Stream {
  /** Queues bytes; the buffer belongs to the stream from here on. */
  write(bytes: Uint8Array): void
  /** Bytes accepted by `write` and not yet handed to the system. They may stay a while; nothing says when they left. */
  readonly backlog: number
  /** More was written than is taken at once: `onDrain` is called when all of it has left. The only thing to wait for. */
  readonly isFull: boolean
  readonly remote: string
  /** Of a dialed stream: the other machine has taken the connection. TLS may not be agreed yet. */
  readonly isReached?: boolean
  /** Of a dialed stream that is open: the other end with its IP address, so that it needs no name server. */
  readonly reachedAt?: string | undefined
  /** This end, `host:port`, of a connection that was accepted. */
  readonly local?: string | undefined
  /** Whom the other end's certificate names, once the stream is open. Never there without TLS. */
  readonly identity?: Identity | undefined
  /** Of a stream that was accepted, and has an `identity`. */
  readonly certificate?: ShownCertificate | undefined
  /** Why the certificate that the other end has shown counts for nothing. */
  readonly distrust?: string | undefined
  /** The same for programs, and the name that this certificate claims. */
  readonly refusal?: CertificateRefusal | undefined
  /** The other end has not closed it: it is open, or the system has given up waiting. */
  readonly isSilent?: boolean
  onData: ((chunk: Buffer) => void) | undefined
  /** Called once; `code` is the system's word, such as ECONNREFUSED or ECONNRESET, empty for an orderly end. */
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

/** Where streams come from. Addresses are `host:port`. */
export interface Transport {
  listen(address: string, onStream: (stream: Stream) => void): Promise<Listener>
  /** The stream may be written to at once; a refusal arrives as `onClose('ECONNREFUSED')`. */
  dial(address: string, onOpen: () => void): Stream
  /**
   * Asks whether a machine is there: connects, sends nothing and hangs up. A refusal is an answer too. So is a failure of
   * this process, such as a lack of descriptors, because it says nothing against the other machine.
   *
   * @returns what gives the question up
   */
  probe?(address: string, answered: () => void): Cancel
}

/** A socket of either kind as a stream. Its creator passes the data that it reads to `receive`. */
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
  // One that listens for both families has IPv4 as a part of IPv6.
  return formatAddress({ host: address.replace(/^::ffff:/, ''), port })
}

/** Binds a server whose sockets, open or still in their handshake, are in `open`. */
export async function listenOn(
  server: Server,
  { host, port }: Address,
  open: ReadonlySet<Socket>,
): Promise<Listener> {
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

/** The system finds out when the other machine is gone without a word. */
export const keptAlive = { keepAlive: true, keepAliveInitialDelay: limits.keepAliveMs } as const

/** Errors with which the network says that nothing came from the other machine. */
const unreachable: ReadonlySet<string | undefined> = new Set([
  'EHOSTUNREACH',
  'EHOSTDOWN',
  'ENETUNREACH',
  'ENETDOWN',
  'ETIMEDOUT',
])

/** TCP, as shipped. */
export const tcpTransport: Transport = {
  async listen(address, onStream) {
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
    return listenOn(server, { host, port }, open)
  },
  dial(address, onOpen) {
    const options = { ...parseAddress(address, { listen: true }), ...keptAlive, noDelay: true }
    const socket = createConnection({ ...options, ...ownReads((chunk) => stream.receive(chunk)) })
    socket.on('connect', onOpen)
    const stream = new SocketStream(socket, address)
    return stream
  },
  probe(address, answered) {
    // The address is a socket's own word. It may have a zone, which configured addresses cannot have.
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
