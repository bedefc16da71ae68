// Runs the example shop as server processes, and sends requests to them as a load balancer would.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

const program = fileURLToPath(new URL('../../example/server.js', import.meta.url))

export interface Reply {
  readonly status: number
  readonly text: string
}

interface Server {
  readonly url: string
  readonly child: ChildProcess
  readonly closed: Promise<unknown[]>
  /** One promise for each unanswered request, which resolves when the server has begun to handle the request. */
  readonly running: Set<Promise<unknown>>
}

/** The two servers of the shop, with the indexes 0 and 1. */
export class ShopServers {
  /** The text that the server processes have written to their standard error. */
  errors = ''
  readonly #envs: readonly NodeJS.ProcessEnv[]
  readonly #servers: Server[] = []
  readonly #children: ChildProcess[] = []

  /** @param envs the environment of each of the two servers */
  constructor(envs: readonly NodeJS.ProcessEnv[]) {
    this.#envs = envs.map((env) => ({ ...process.env, ...env, PORT: '0' }))
  }

  get urls(): string[] {
    return this.#servers.map(({ url }) => url)
  }

  async start(): Promise<void> {
    this.#servers.push(...(await Promise.all([this.#spawn(0), this.#spawn(1)])))
  }

  /** Sends one request to the server with this index, modulo 2. A failed request is never sent again. */
  async post(index: number, path: string, token = ''): Promise<Reply> {
    const { url, running } = this.#servers[index % 2]!
    // The header `expect` makes the server report "100 Continue" as soon as it has accepted the request.
    const headers = { authorization: `Bearer ${token}`, expect: '100-continue' }
    const sent = request(`${url}${path}`, { method: 'POST', headers, agent: false }).end()
    const accepted = once(sent, 'continue')
    running.add(accepted)
    try {
      const [, [response]] = await Promise.all([accepted, once(sent, 'response')])
      return { status: (response as IncomingMessage).statusCode!, text: (await text(response)).trimEnd() }
    } finally {
      running.delete(accepted)
    }
  }

  /**
   * Replaces a server with a new process. The old process gets SIGTERM while it still handles requests.
   *
   * @returns the exit code of the old process
   */
  async deploy(index: number): Promise<unknown> {
    const old = this.#servers[index]!
    this.#servers[index] = await this.#spawn(index)
    await Promise.all(old.running)
    old.child.kill('SIGTERM')
    const [exitCode] = await old.closed
    return exitCode
  }

  kill(): void {
    for (const child of this.#children) child.kill('SIGKILL')
  }

  async #spawn(index: number): Promise<Server> {
    const child = spawn(process.execPath, [program], {
      env: this.#envs[index],
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    this.#children.push(child)
    const closed = once(child, 'close')
    child.stderr.setEncoding('utf8').on('data', (piece) => {
      this.errors += piece
    })
    for await (const url of createInterface(child.stdout)) return { url, child, closed, running: new Set() }
    await closed
    throw new Error(`the shop did not start: ${this.errors}`)
  }
}
