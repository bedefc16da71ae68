import { randomBytes } from 'node:crypto'
import type { ConnectionOptions } from 'node:tls'
import { connect, type TLSSocket } from 'node:tls'
import {
  decodeServerFrame,
  encodeRequest,
  FrameReader,
  limits,
  type OperationName,
  operations,
  Writer,
} from '@tranca/protocol'

// biome-ignore lint/suspicious/noExplicitAny: the fields of any operation
export type Fields = Record<string, any>

export interface WireAnswer {
  /** `ok`, or the cause of the refusal. */
  readonly code: string
  /** All that came, for the search. */
  readonly text: string
  readonly value: Fields
}

function frameOf(op: OperationName, id: number, fields: Fields): Uint8Array {
  const writer = new Writer()
  encodeRequest(writer, op, id, [], fields as never)
  return writer.take()
}

export const commandOf = (op: OperationName, fields: Fields): Uint8Array =>
  frameOf(op, 0, fields).subarray(limits.frameHeaderSize)

/** A connection that sends any operation, also those that the client library keeps to itself. */
export class Wire {
  /** All frames that answer no request. */
  readonly events: string[] = []
  readonly #socket: TLSSocket
  readonly #waiting = new Map<number, { op: OperationName; resolve: (answer: WireAnswer) => void }>()
  #lastId = 0

  constructor(options: ConnectionOptions & { readonly localAddress?: string }) {
    const frames = new FrameReader()
    this.#socket = connect(options).setNoDelay()
    this.#socket.on('data', (chunk: Buffer) => {
      frames.feed(chunk)
      for (let body = frames.next(); body !== undefined; body = frames.next()) this.#receive(body)
    })
    this.#socket.on('error', () => this.close()).on('close', () => this.close())
  }

  /** @param answersAs the command inside a `session.call` */
  ask(op: OperationName, fields: Fields = {}, answersAs: OperationName = op): Promise<WireAnswer> {
    const id = ++this.#lastId
    return new Promise((resolve) => {
      this.#waiting.set(id, { op: answersAs, resolve })
      if (this.#socket.destroyed) this.close()
      else this.#socket.write(frameOf(op, id, fields))
    })
  }

  async must(op: OperationName, fields: Fields = {}): Promise<Fields> {
    const { code, text, value } = await this.ask(op, fields)
    if (code !== 'ok') throw new Error(`${op} ${fields.name}: ${text}`)
    return value
  }

  hello(client: string, auth?: string): Promise<WireAnswer> {
    return this.ask('hello', { hi: { ...operations.hello.example.hi, client, auth } })
  }

  async open(
    namespace: string,
    client: string,
    op: 'session.open' | 'session.begin' = 'session.open',
    ttlMs: number = limits.ttlMaxMs,
  ) {
    const key = randomBytes(limits.sessionKeySize)
    const { session } = await this.must(op, { key, namespace, client, installation: 'production', ttlMs })
    return { session: session as number, key }
  }

  close(): void {
    this.#socket.destroy()
    for (const { resolve } of this.#waiting.values()) resolve({ code: 'closed', text: 'closed', value: {} })
    this.#waiting.clear()
  }

  #receive(body: Buffer): void {
    const frame = decodeServerFrame(body, (id) => operations[this.#waiting.get(id)?.op ?? 'status'])
    const text = JSON.stringify(frame, function (name, value) {
      return this[name] instanceof Uint8Array ? Buffer.from(this[name]).toString('latin1') : value
    })
    if (!('id' in frame)) return void this.events.push(text)
    const code = frame.kind === 'refused' ? frame.cause : frame.kind
    const value = frame.kind === 'ok' ? frame.value : frame.kind === 'refused' ? frame.detail : {}
    this.#waiting.get(frame.id)?.resolve({ code, text, value: value as Fields })
    this.#waiting.delete(frame.id)
  }
}
