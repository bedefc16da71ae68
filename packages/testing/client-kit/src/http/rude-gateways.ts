import {
  Agent,
  createServer,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo, Socket } from 'node:net'

/** A request as it came. */
export interface HttpArrived {
  /** Place of the address where it came, from 0. */
  readonly gateway: number
  /** Such as `POST /v1/locks`. */
  readonly what: string
  /** Its Idempotency-Key: only commands have one. */
  readonly key: string | undefined
  readonly session: string | undefined
  /** Its Tranca-Mark. */
  readonly mark?: string | undefined
  readonly body: string
  readonly atMs: number
}

/** What becomes of a request. All absent: it is done and answered, as it should be. */
export interface HttpConduct {
  /** False: it never reaches the cluster. */
  readonly isDone?: boolean
  /** No answer leaves. */
  readonly isSilent?: boolean
  /** So many bytes of the answer leave, then the connection ends; beyond its size: all of them. */
  readonly cutAt?: number
  /** The answer leaves later. */
  readonly delayMs?: number
  /** Called when the request is done. The answer leaves when the result resolves. */
  readonly until?: () => Promise<void>
  /** If the cluster has no answer after this time: 202, or the connection ends if `cutAt` is there. */
  readonly holdMs?: number
  /** The answer of something that stands before the gateway. Nothing reaches the cluster. */
  readonly instead?: HttpAnswer
}

interface HttpAnswer {
  readonly status: number
  readonly headers?: Readonly<Record<string, string | string[] | undefined>>
  readonly body?: Buffer | string
}

const WAITING: HttpAnswer = {
  status: 202,
  headers: { 'content-type': 'application/json' },
  body: '{"state":"waiting"}',
}

/** Two addresses of a real gateway, behind lines that misbehave: so all answers are right by themselves. */
export class RudeGateways {
  /** The real one. */
  readonly target: string
  /** All requests, in the order of their arrival. */
  readonly arrived: HttpArrived[] = []
  /** Rules of docs/http.md that the client broke. */
  readonly complaints: string[] = []
  conduct: (arrived: HttpArrived) => HttpConduct | undefined = () => undefined
  /** The Tranca-Mark of each answer that had one. */
  readonly marks: string[] = []
  readonly #servers: Server[] = []
  readonly #commands = new Map<string, string>()
  readonly #agent = new Agent({ keepAlive: true })

  private constructor(target: string) {
    this.target = target
  }

  /** @param target address of the real gateway */
  static async start(target: string): Promise<RudeGateways> {
    const gateways = new RudeGateways(target)
    for (const place of [0, 1]) {
      const server = createServer((asked, answer) => void gateways.#arrived(place, asked, answer))
      gateways.#servers.push(server)
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    }
    return gateways
  }

  get urls(): string[] {
    return this.#servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  }

  get last(): string | undefined {
    return this.arrived.at(-1)?.what
  }

  /** All connections of the client break. */
  cutAll(): void {
    for (const server of this.#servers) server.closeAllConnections()
  }

  async close(): Promise<void> {
    this.#agent.destroy()
    for (const server of this.#servers) {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    }
  }

  async #arrived(gateway: number, asked: IncomingMessage, response: ServerResponse): Promise<void> {
    const socket = asked.socket
    const body = await textOf(asked).catch(() => undefined)
    if (body === undefined) return
    const {
      'idempotency-key': key,
      'tranca-session': session,
      'tranca-mark': mark,
    } = asked.headers as Record<string, string>
    const arrived = {
      gateway,
      what: `${asked.method} ${asked.url}`,
      key,
      session,
      mark,
      body: body.toString(),
      atMs: performance.now(),
    }
    this.arrived.push(arrived)
    this.#check(arrived)
    const conduct = this.conduct(arrived) ?? {}
    const answer = conduct.instead ?? (await this.#answerOf(asked, body, conduct))
    if (conduct.delayMs !== undefined) await new Promise((resolve) => setTimeout(resolve, conduct.delayMs))
    await conduct.until?.()
    if (conduct.isSilent) return
    if (answer?.headers?.['tranca-mark'] !== undefined) this.marks.push(String(answer.headers['tranca-mark']))
    if (conduct.cutAt !== undefined || answer === undefined) cut(socket, answer, conduct.cutAt ?? 0)
    else response.writeHead(answer.status, answer.headers).end(answer.body)
  }

  /** Undefined: there is none. */
  async #answerOf(
    asked: IncomingMessage,
    body: Buffer,
    conduct: HttpConduct,
  ): Promise<HttpAnswer | undefined> {
    if (conduct.isDone === false) return undefined
    const answered = this.#pass(asked, body).catch(() => undefined)
    if (conduct.holdMs === undefined) return answered
    const over = new Promise<HttpAnswer | undefined>((resolve) =>
      setTimeout(resolve, conduct.holdMs, conduct.cutAt === undefined ? WAITING : undefined),
    )
    return Promise.race([answered, over])
  }

  #pass({ method, url, headers }: IncomingMessage, body: Buffer): Promise<HttpAnswer> {
    return new Promise((resolve, reject) => {
      // The gateway does not know the names of the scenarios.
      const host = new URL(this.target).host
      const options = { method, headers: { ...headers, host }, agent: this.#agent }
      const passed = request(new URL(url ?? '/', this.target), options, (answer) => {
        const { statusCode: status = 502, headers } = answer
        textOf(answer).then((text) => resolve({ status, headers, body: text }), reject)
      })
      passed.on('error', reject).end(body)
    })
  }

  #check({ what, key, body }: HttpArrived): void {
    const isCommand =
      what.startsWith('POST') && !['POST /v1/sessions', 'POST /v1/holdings/check'].includes(what)
    if (key === undefined && isCommand) this.complaints.push(`${what} has no Idempotency-Key`)
    if (key === undefined) return
    const command = `${what} ${body}`
    if ((this.#commands.get(key) ?? command) !== command)
      this.complaints.push(`${what} has the key of another`)
    this.#commands.set(key, command)
  }
}

async function textOf(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = []
  for await (const chunk of message) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks)
}

function cut(socket: Socket, answer: HttpAnswer | undefined, at: number): void {
  if (answer === undefined || at === 0) {
    socket.destroy()
    return
  }
  const { status, headers = {}, body = '' } = answer
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`)
  const head = [`HTTP/1.1 ${status} Answer`, ...lines, '', ''].join('\r\n')
  socket.end(Buffer.concat([Buffer.from(head), Buffer.from(body)]).subarray(0, at))
}
