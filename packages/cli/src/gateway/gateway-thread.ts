import { Worker } from 'node:worker_threads'
import type { Config } from '@tranca/node'
import type { GatewayRefusal } from '@tranca/node/for-gateway'

/** The first pause before a failed gateway thread is started again. It doubles with each failure. */
const PAUSE_MIN_MS = 100
const PAUSE_MAX_MS = 10_000
/** The time after which a closing gateway's thread is terminated. The gateway gives open requests 2 seconds. */
const CLOSE_MS = 4_000

/**
 * Runs a gateway in a separate thread, so that its work never delays the member's event loop.
 * A gateway that fails or cannot listen is started again, and the member works without it meanwhile.
 */
export class GatewayThread {
  /** Resolves with the gateway's URL when it first listens, or rejects if it fails before that. */
  readonly started: Promise<string>
  /** Called when the gateway has refused a caller's certificate. */
  onRefused: ((refusal: GatewayRefusal) => void) | undefined
  /** The latest state of the company's LDAP servers that the gateway has reported. */
  directoryServers: readonly object[] | undefined
  readonly #config: Config
  readonly #logFd: number
  #worker: Worker
  #pauseMs = PAUSE_MIN_MS
  #timer: NodeJS.Timeout | undefined
  #isClosing = false

  /**
   * @param config a configuration with `listen.http`
   * @param logFd the file descriptor for the gateway's log. The default is standard output, as for a member.
   */
  constructor(config: Config, logFd = 1) {
    this.#config = config
    this.#logFd = logFd
    this.#worker = this.#begin()
    const worker = this.#worker
    this.started = new Promise((resolve, reject) => {
      worker.on('message', ({ url }: { url?: string }) => url !== undefined && resolve(url))
      worker.once('error', reject)
    })
    // Callers need not await `started`, because the thread logs its own failure.
    this.started.catch(() => {})
  }

  async close(): Promise<void> {
    this.#isClosing = true
    clearTimeout(this.#timer)
    const worker = this.#worker
    if (worker.threadId < 0) return
    const ended = new Promise<void>((resolve) => worker.once('exit', () => resolve()))
    worker.postMessage('close')
    const late = setTimeout(() => void worker.terminate(), CLOSE_MS)
    await ended
    clearTimeout(late)
  }

  #begin(): Worker {
    const worker = new Worker(new URL('./thread.js', import.meta.url), {
      workerData: { config: this.#config, logFd: this.#logFd },
    })
    worker.on('message', ({ refusal }: { refusal?: GatewayRefusal }) => {
      if (refusal) this.onRefused?.(refusal)
      this.#pauseMs = PAUSE_MIN_MS
    })
    worker.on('message', ({ directoryServers }: { directoryServers?: readonly object[] }) => {
      this.directoryServers = directoryServers ?? this.directoryServers
    })
    worker.on('error', () => {})
    worker.on('exit', () => {
      if (this.#isClosing) return
      this.#timer = setTimeout(() => {
        this.#worker = this.#begin()
      }, this.#pauseMs)
      this.#pauseMs = Math.min(PAUSE_MAX_MS, 2 * this.#pauseMs)
    })
    return worker
  }
}
