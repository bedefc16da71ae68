import { type ChildProcess, fork } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { SettlementStart } from '../../api/settlement.ts'
import { Ipc, type Message } from './ipc.ts'
import { PageProblem, say } from './problems.ts'
import type { Settlement } from './settlement.ts'

/** The heap limit of the child process. The file reader derives from it how many documents it accepts. */
const HEAP_MIB = 384
/** The time limit for one call, and for the pause between two calls. */
const LIFE_MS = 15 * 60_000
const REQUEST_MS = 30_000
/**
 * The exit code of a Node.js process that aborts on Windows, as it does when its heap is full. Other systems report a
 * signal instead.
 */
const ABORT_CODE = 134

interface Cluster {
  request(request: never, options: { deadlineMs: number }): Promise<unknown>
}

/**
 * A settlement in its own process, so that a long list can neither block nor exhaust the member. The process has no connection to
 * the cluster: its requests come back here, and go out with the rights of the person.
 */
export class SettlementProcess {
  readonly id: string = randomUUID()
  readonly person: string
  readonly namespace: string
  readonly #child: ChildProcess
  readonly #ipc: Ipc<unknown, never>
  readonly #timer = setTimeout(() => this.end(new PageProblem(422, say('aborted'))), LIFE_MS).unref()
  /** The connection that serves the child's requests. It is set only while a call runs. */
  #cluster: Cluster | undefined
  #usedMs = performance.now()
  #hasEnded = false

  constructor(person: string, start: SettlementStart, heapMib: number = HEAP_MIB) {
    this.person = person
    this.namespace = start.namespace
    const child = fork(new URL('./settlement-main.js', import.meta.url), {
      execArgv: [`--max-old-space-size=${heapMib}`, '--max-semi-space-size=16'],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    this.#child = child
    this.#ipc = new Ipc(
      (message) => child.send(message),
      (request) => {
        if (this.#cluster === undefined) throw new PageProblem(410, say('planGone'))
        return this.#cluster.request(request, { deadlineMs: REQUEST_MS })
      },
    )
    child.on('message', (message: Message) => void this.#ipc.receive(message))
    child.on('error', () => {
      // Without a process id, the child process has failed to start. Any other error is left to the handler of `exit`,
      // which reports the cause.
      if (child.pid === undefined) this.end(new PageProblem(500, say('aborted')))
    })
    child.on('exit', (code, signal) => {
      const isFull = signal === 'SIGABRT' || code === ABORT_CODE
      this.end(new PageProblem(422, isFull ? say('outOfMemory', { size: heapMib }) : say('aborted')))
    })
    child.send(start)
    // The child ends when its channel closes, so it need not keep a stopping gateway alive.
    child.unref()
    child.channel?.unref()
  }

  get hasEnded(): boolean {
    return this.#hasEnded
  }

  /** The time since the last call ended, or zero while a call runs. */
  get idleMs(): number {
    return this.#cluster === undefined ? performance.now() - this.#usedMs : 0
  }

  async call<Method extends keyof Settlement>(
    method: Method,
    input: Parameters<Settlement[Method]>[0],
    cluster: Cluster,
  ): Promise<unknown> {
    if (this.#hasEnded) throw new PageProblem(410, say('planGone'))
    if (this.#cluster !== undefined) throw new PageProblem(409, say('working'))
    this.#cluster = cluster
    this.#timer.refresh()
    try {
      return await this.#ipc.call({ method, input })
    } finally {
      this.#cluster = undefined
      this.#usedMs = performance.now()
    }
  }

  /**
   * Kills the child process.
   *
   * @param problem the error with which any call that is still running fails
   */
  end(problem: PageProblem = new PageProblem(410, say('planGone'))): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearTimeout(this.#timer)
    this.#child.kill('SIGKILL')
    this.#ipc.failAll(problem)
  }
}
