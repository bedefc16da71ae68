import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { PostgresAddress } from '../../postgres.ts'

/** The points of a transaction at which a worker can be caught, in their order. */
export const points = ['after reserve', 'after the INSERT', 'during COMMIT', 'before confirm'] as const
export type Point = (typeof points)[number]

/** Lets the message pass that was held. */
export type Release = () => void

/**
 * A proxy between one worker and PostgreSQL. It sees where the worker's transaction is, and holds one message there. So
 * the workers are plain programs without hooks, and each language is caught at the same points.
 */
export class Trap {
  readonly #server: Server
  #armed: { readonly point: Point; skips: number; readonly spring: (release: Release) => void } | undefined

  private constructor({ host, port }: PostgresAddress) {
    this.#server = createServer({ noDelay: true, allowHalfOpen: true }, (worker) => {
      this.#join(worker, connect({ host, port, noDelay: true, allowHalfOpen: true }))
    })
  }

  static async open(postgres: PostgresAddress): Promise<Trap> {
    const trap = new Trap(postgres)
    await once(trap.#server.listen(0, postgres.host), 'listening')
    return trap
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Resolves when a transaction stands at the point, after `skips` others have passed it. */
  arm(point: Point, skips: number): Promise<Release> {
    return new Promise((spring) => {
      this.#armed = { point, skips, spring }
    })
  }

  /** Takes no more connections. Those that are open end with their worker, after what is held has passed. */
  close(): void {
    this.#armed = undefined
    this.#server.close()
  }

  #join(worker: Socket, database: Socket): void {
    const reader = new TransactionReader()
    this.#relay(worker, database, (bytes) => reader.sent(bytes.toString('latin1')))
    this.#relay(database, worker, () => reader.answered())
  }

  /** The end of a connection keeps its place behind a message that is held, as on a slow network. */
  #relay(from: Socket, to: Socket, pointOf: (bytes: Buffer) => Point | undefined): void {
    let passed: Promise<unknown> = Promise.resolve()
    from.on('error', () => undefined)
    from.on('data', (bytes: Buffer) => {
      const held = this.#hold(pointOf(bytes))
      passed = Promise.all([passed, held]).then(() => to.write(bytes))
    })
    const end = (): void => void passed.then(() => to.end(() => to.destroy()))
    from.once('end', end).once('close', end)
  }

  #hold(point: Point | undefined): Promise<void> | undefined {
    const armed = this.#armed
    if (armed === undefined || armed.point !== point || armed.skips-- > 0) return undefined
    this.#armed = undefined
    return new Promise((release) => armed.spring(release))
  }
}

/** Follows the statements of one connection, and says which point a message is. */
class TransactionReader {
  #state: 'idle' | 'numbered' | 'inserting' | 'inserted' | 'committing' = 'idle'

  sent(text: string): Point | undefined {
    const before = this.#state
    if (text.includes('INSERT INTO invoice')) {
      this.#state = 'inserting'
      // A worker that has no row in tranca_numbers writes its number here first.
      return before === 'numbered' ? undefined : 'after reserve'
    }
    if (text.includes('INSERT INTO tranca_numbers')) {
      this.#state = 'numbered'
      return 'after reserve'
    }
    if (before === 'inserted' && text.includes('COMMIT')) {
      this.#state = 'committing'
      return 'during COMMIT'
    }
    if (text.includes('ROLLBACK')) this.#state = 'idle'
    return undefined
  }

  answered(): Point | undefined {
    if (this.#state === 'inserting') {
      this.#state = 'inserted'
      return 'after the INSERT'
    }
    if (this.#state !== 'committing') return undefined
    this.#state = 'idle'
    return 'before confirm'
  }
}
