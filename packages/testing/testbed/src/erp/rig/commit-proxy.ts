import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

/** `before`: PostgreSQL has not received the COMMIT. `after`: it has committed, and the server has not received the answer. */
export type Moment = 'before' | 'after'

/** A COMMIT that the proxy holds back, or its answer. */
export interface HeldCommit {
  readonly pass: () => void
  /** Closes the connection instead. */
  readonly drop: () => void
}

// Messages of PostgreSQL's simple query protocol, as psycopg2 sends them.
const COMMIT = Buffer.from('Q\0\0\0\x0bCOMMIT\0', 'latin1')
const ROLLBACK = Buffer.from('Q\0\0\0\x0dROLLBACK\0', 'latin1')

/** Stands between one server of an ERP and PostgreSQL. It finds the moment of a COMMIT without a hook in the server. */
export class CommitProxy {
  readonly #server: Server
  readonly #draws: readonly string[]
  readonly #sockets = new Set<Socket>()
  #wanted: { readonly moment: Moment; readonly resolve: (held: HeldCommit) => void } | undefined

  private constructor(target: { readonly host: string; readonly port: number }, draws: readonly string[]) {
    this.#draws = draws
    this.#server = createServer({ noDelay: true }, (erp) => {
      this.#join(erp, connect({ host: target.host, port: target.port, noDelay: true }))
    })
  }

  /** A transaction has drawn a number if one of its statements contains one of `draws`. */
  static async open(
    target: { readonly host: string; readonly port: number },
    draws: readonly string[],
  ): Promise<CommitProxy> {
    const proxy = new CommitProxy(target, draws)
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening')
    return proxy
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Resolves at the next COMMIT of a transaction that has drawn a number. */
  holdCommit(moment: Moment): Promise<HeldCommit> {
    return new Promise((resolve) => {
      this.#wanted = { moment, resolve }
    })
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #join(erp: Socket, postgres: Socket): void {
    const drop = (): void => {
      erp.destroy()
      postgres.destroy()
    }
    let hasDrawn = false
    let onAnswer: ((held: HeldCommit) => void) | undefined
    // The driver sends one query and waits for its answer, so a short query is one chunk.
    erp.on('data', (chunk: Buffer) => {
      const isCommit = chunk.equals(COMMIT)
      const wanted = isCommit && hasDrawn ? this.#wanted : undefined
      hasDrawn =
        !isCommit && !chunk.equals(ROLLBACK) && (hasDrawn || this.#draws.some((draw) => chunk.includes(draw)))
      if (wanted !== undefined) this.#wanted = undefined
      if (wanted?.moment === 'before') return wanted.resolve({ pass: () => void postgres.write(chunk), drop })
      onAnswer = wanted?.resolve
      postgres.write(chunk)
    })
    postgres.on('data', (chunk: Buffer) => {
      const resolve = onAnswer
      onAnswer = undefined
      if (resolve === undefined) erp.write(chunk)
      else resolve({ pass: () => void erp.write(chunk), drop })
    })
    for (const [socket, other] of [
      [erp, postgres],
      [postgres, erp],
    ] as const) {
      this.#sockets.add(socket)
      socket.on('error', () => undefined)
      socket.on('close', () => {
        this.#sockets.delete(socket)
        other.end()
      })
    }
  }
}
