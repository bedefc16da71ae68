import { Worker } from 'node:worker_threads'
import type { Config } from '@tranca/node'
import type { GatewayRefusal } from '@tranca/node/for-gateway'

/** Pause before a gateway that ended by itself is started again: doubled each time, up to the longest. */
const PAUSE_MIN_MS = 100
const PAUSE_MAX_MS = 10_000
/** A gateway gives open requests 2 s. After this time its thread is ended, whatever still holds it. */
const CLOSE_MS = 4_000

/**
 * Runs a gateway in a thread of this process, so that its work takes no turn of another event loop. If it ends by itself, or
 * cannot listen yet, a new one is started: a node does its work without it.
 */
export class GatewayThread {
  /** The first address at which it listened; fails with the first error before that. */
  readonly started: Promise<string>
  /** Hears of callers whose certificates the gateway has refused. */
  onRefused: ((refusal: GatewayRefusal) => void) | undefined
  /** What it has last found out about the company's directory. */
  directoryServers: readonly object[] | undefined
  readonly #config: Config
  readonly #logFd: number
  #worker: Worker
  #pauseMs = PAUSE_MIN_MS
  #timer: NodeJS.Timeout | undefined
  #isClosing = false

  /**
   * @param config with `listen.http`
   * @param logFd where its log goes: standard output, as a node's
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
    // Whoever starts a node does not wait for it: the thread has logged the reason.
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
