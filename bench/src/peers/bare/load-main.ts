import type { Socket } from 'node:net'
import { type LoadClient, serveRuns } from '../load-runs.ts'
import { ANSWER_SIZE, REQUEST_SIZE } from './frames.ts'
import { dial } from './sockets.ts'

/**
 * The clients of the `bare` servers: `load-main.js ADDRESS WORK CLIENTS`. {@link LoadProgram} reads and writes its
 * lines.
 */
const [address, work, count] = process.argv.slice(2)
const requestsOf: Readonly<Record<string, number>> = { lock: 2, sequence: 1 }
const requests = requestsOf[work!] ?? fail(`${work} is no work`)
const READ_SIZE = 4_096

class Client implements LoadClient {
  #socket: Socket | undefined
  #sinceMs = 0
  #left = 0
  #received = 0
  /** Called after an operation. Returns whether the next one begins. */
  #onDone: (tookMs: number) => boolean = () => false
  #onIdle: () => void = () => undefined

  async open(port: number): Promise<this> {
    const buffer = Buffer.allocUnsafe(READ_SIZE)
    const onread = { buffer, callback: (bytes: number) => this.#read(bytes) }
    this.#socket = await dial(port, { onread })
    return this
  }

  work(onDone: (tookMs: number) => boolean): Promise<void> {
    this.#onDone = onDone
    return new Promise((resolve) => {
      this.#onIdle = resolve
      this.#begin()
    })
  }

  #begin(): void {
    this.#sinceMs = performance.now()
    this.#left = requests
    this.#socket!.write(REQUEST)
  }

  #read(bytes: number): boolean {
    this.#received += bytes
    if (this.#received < ANSWER_SIZE) return true
    this.#received = 0
    if (--this.#left > 0) this.#socket!.write(REQUEST)
    else if (this.#onDone(performance.now() - this.#sinceMs)) this.#begin()
    else this.#onIdle()
    return true
  }
}

const REQUEST = Buffer.alloc(REQUEST_SIZE, 7)
const port = Number(address!.split(':')[1])
await serveRuns(await Promise.all(Array.from({ length: Number(count) }, () => new Client().open(port))))

function fail(why: string): never {
  throw new Error(why)
}
