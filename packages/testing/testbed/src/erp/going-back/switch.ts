import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type NetConnectOpts, type Socket } from 'node:net'

const HOST = '127.0.0.1'

/** The one port at which programs reach a database or a member, whichever server has it. */
export class Switch {
  /** How often it has broken all connections. */
  breaks = 0
  readonly #server = createServer({ noDelay: true }, (program) => this.#accept(program))
  readonly #sockets = new Set<Socket>()
  /** The connection to the server, for that of each program. */
  readonly #servers = new Map<Socket, Socket>()
  #target: NetConnectOpts | undefined

  static async open(host = HOST): Promise<Switch> {
    const opened = new Switch()
    await once(opened.#server.listen(0, host), 'listening')
    return opened
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Breaks all connections. New ones lead to this port on loopback, to this socket, or nowhere. */
  lead(target: number | NetConnectOpts | undefined): void {
    this.#target = typeof target === 'number' ? { host: HOST, port: target } : target
    this.breaks += 1
    for (const socket of this.#sockets) socket.destroy()
  }

  /** No byte passes until the next `lead`, and no server sees a connection end. */
  unplug(): void {
    this.#target = undefined
    for (const socket of this.#sockets) socket.unpipe().resume()
  }

  /** Sends these bytes to the server in the name of each program, and then ends the connection. No answer reaches a program. */
  endWith(bytes: Buffer): void {
    for (const [program, server] of this.#servers) {
      program.unpipe(server)
      server.unpipe(program).resume().end(bytes)
      program.destroy()
    }
  }

  close(): void {
    this.lead(undefined)
    this.#server.close()
  }

  #accept(program: Socket): void {
    if (this.#target === undefined) return void program.destroy()
    const server = connect({ ...this.#target, noDelay: true })
    for (const socket of [program, server]) {
      this.#sockets.add(socket)
      socket.once('close', () => this.#sockets.delete(socket))
      socket.on('error', () => {
        program.destroy()
        server.destroy()
      })
    }
    this.#servers.set(program, server)
    program.once('close', () => this.#servers.delete(program))
    program.pipe(server).pipe(program)
  }
}
