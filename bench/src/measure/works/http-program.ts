import { randomUUID } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { readTls, type TlsFiles } from '@tranca/testbed/tls'

export type Json = Readonly<Record<string, unknown>>

/**
 * A program that speaks HTTP over one connection, one request at a time. It reads only what the measured servers send
 * (`Content-Length`, no chunks): `node:http` as a client costs as much processor time as the server that is measured.
 */
export class HttpProgram {
  readonly #socket: Socket
  readonly #url: string
  readonly #tls: TlsFiles | undefined
  readonly #host: string
  /** The session, which this program shares with those that `another` has made. */
  #session: { id?: string } = {}
  #text = ''
  #settle: { readonly resolve: (answer: Json) => void; readonly reject: (error: Error) => void } | undefined

  constructor(url: string, tls: TlsFiles | undefined) {
    const { hostname, port, host, protocol } = new URL(url)
    this.#url = url
    this.#tls = tls
    this.#host = host
    const address = { host: hostname, port: Number(port) }
    this.#socket = protocol === 'https:' ? connectTls({ ...address, ...readTls(tls) }) : connect(address)
    this.#socket.setNoDelay(true)
    this.#socket.setEncoding('latin1').on('data', (more: string) => this.#read(more))
    this.#socket.on('error', (error) => this.#fail(error))
    this.#socket.on('close', () => this.#fail(new Error(`${url} closed the connection`)))
  }

  /** With a session of its own. */
  static async open(url: string, tls: TlsFiles | undefined, fields: Json): Promise<HttpProgram> {
    const program = new HttpProgram(url, tls)
    await program.openSession(fields)
    return program
  }

  /** Opens a session. It ends the earlier one, if there is any. */
  async openSession(fields: Json): Promise<void> {
    if (this.#session.id !== undefined) await this.#send('DELETE', `/v1/sessions/${this.#session.id}`, {})
    delete this.#session.id
    this.#session.id = (await this.post<{ session: string }>('/v1/sessions', fields)).session
  }

  /** Opens another connection for the same session. */
  another(): HttpProgram {
    const program = new HttpProgram(this.#url, this.#tls)
    program.#session = this.#session
    return program
  }

  post<Answer = Json>(path: string, fields: Json): Promise<Answer> {
    return this.#send('POST', path, fields) as Promise<Answer>
  }

  put(path: string): Promise<Json> {
    return this.#send('PUT', path, {})
  }

  #send(method: string, path: string, fields: Json): Promise<Json> {
    const body = JSON.stringify(fields)
    const head = `${method} ${path} HTTP/1.1\r\nhost: ${this.#host}\r\ncontent-type: application/json\r\n`
    const key = `idempotency-key: ${randomUUID()}\r\n`
    const session = this.#session.id === undefined ? '' : `tranca-session: ${this.#session.id}\r\n`
    this.#socket.write(`${head}content-length: ${Buffer.byteLength(body)}\r\n${key}${session}\r\n${body}`)
    return new Promise((resolve, reject) => {
      this.#settle = { resolve, reject }
    })
  }

  #read(more: string): void {
    this.#text += more
    const end = this.#text.indexOf('\r\n\r\n')
    if (end < 0) return
    const head = this.#text.slice(0, end)
    if (head.startsWith('HTTP/1.1 204')) {
      this.#text = ''
      this.#settle?.resolve({})
      return
    }
    const size = /\r\ncontent-length: (\d+)/i.exec(head)?.[1]
    if (size === undefined) return this.#fail(new Error(`an answer without Content-Length: ${head}`))
    const body = this.#text.slice(end + 4)
    if (body.length < Number(size)) return
    this.#text = ''
    if (!head.startsWith('HTTP/1.1 200')) return this.#fail(new Error(`${head.split('\r\n', 1)[0]}: ${body}`))
    this.#settle?.resolve(JSON.parse(body) as Json)
  }

  #fail(error: Error): void {
    this.#settle?.reject(error)
    this.#settle = undefined
  }
}
