import { type OnReadOpts, type Server, Socket, type SocketConstructorOpts } from 'node:net'

/** A callback that receives the bytes of one socket read, and owns that buffer afterwards. */
type Receive = (chunk: Buffer) => void

/**
 * The read buffer that all sockets share. Sharing is safe because the bytes are copied out before any socket reads
 * again.
 */
const readBuffer = Buffer.allocUnsafeSlow(64 * 1024)

/**
 * Returns the socket options that make a socket read into one shared buffer. By default, Node allocates 64 KiB for each
 * read, frees most of it and passes the data through a stream, even for a few hundred bytes.
 */
export function ownReads(receive: Receive): { readonly onread: OnReadOpts } {
  return {
    onread: {
      buffer: readBuffer,
      callback(size) {
        const chunk = Buffer.allocUnsafe(size)
        readBuffer.copy(chunk, 0, 0, size)
        receive(chunk)
        return true
      },
    },
  }
}

/** The private fields of a Node.js socket that this module uses. */
interface Inside {
  _handle: { readonly useUserBuffer?: unknown } | null
  _server: Server | null
  server: Server | null
}

/**
 * Moves an accepted connection to a new socket that reads into the shared buffer of {@link ownReads}. The public API of
 * Node offers such reads only for outgoing connections. The server must have `pauseOnConnect`, so that nothing has
 * been read yet.
 *
 * @returns the new socket, or undefined if this version of Node does not support the move. In that case, the accepted
 *   socket is unchanged.
 */
export function adopt(accepted: Socket, receive: Receive): Socket | undefined {
  const from = accepted as unknown as Inside
  const { _handle: handle, _server: server } = from
  if (typeof handle?.useUserBuffer !== 'function') return undefined
  const options = { handle, readable: true, writable: true, manualStart: true, ...ownReads(receive) }
  const socket = new Socket(options as unknown as SocketConstructorOpts)
  const to = socket as unknown as Inside
  if (to._handle !== handle) return undefined
  // Link the new socket to the server, because the server's count of open connections is updated through this link.
  to._server = server
  to.server = server
  from._handle = null
  from._server = null
  socket.resume()
  return socket
}
