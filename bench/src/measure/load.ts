import { strict as assert } from 'node:assert'
import { type ChildProcess, fork } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Histogram, type Quantiles } from '@tranca/drill/internal'
import type { Job, JobPart, LoadAnswer, LoadCommand, LoadReport, LoadStep } from './job.ts'
import { limits } from './limits.ts'

const MAIN = fileURLToPath(new URL('./load-main.js', import.meta.url))

/** The results of all clients of a job in one period. */
export interface Measured {
  readonly elapsedSeconds: number
  readonly operations: number
  readonly perSecond: number
  readonly latency: Quantiles
  /** The times of each request of an operation, if it has several. */
  readonly steps: Readonly<Record<string, Quantiles>>
  readonly load: LoadUsage
}

/** The resources that the clients themselves used. */
export interface LoadUsage {
  readonly processes: number
  readonly cpuSeconds: number
  readonly rssBytes: number
}

class LoadError extends Error {
  override readonly name = 'LoadError'
  readonly code = 'LOAD_FAILED'
}

/**
 * The processes with the clients. They run during all rows, so no row includes their start or the work of the compiler.
 */
export class LoadPool {
  readonly #processesMax: number
  #processes: LoadProcess[] = []

  constructor(processesMax: number) {
    this.#processesMax = processesMax
  }

  /** Prepares the clients of one job. */
  take(job: Job): readonly LoadProcess[] {
    const count = processesFor(job, this.#processesMax)
    this.#processes = this.#processes.filter((each) => each.isAlive)
    while (this.#processes.length < count) this.#processes.push(new LoadProcess())
    return this.#processes.slice(0, count)
  }

  /** Kills all processes. */
  kill(): void {
    for (const each of this.#processes) each.kill()
    this.#processes = []
  }
}

interface LoadOptions
  extends Pick<JobPart, 'addresses' | 'tls' | 'namespace'>,
    Partial<Pick<JobPart, 'http' | 'database'>> {
  readonly pool: LoadPool
}

let lastJob = 0

/** The clients of one job, in separate processes. */
export class Load {
  readonly #job = ++lastJob
  readonly #processes: readonly LoadProcess[]

  private constructor(processes: readonly LoadProcess[]) {
    this.#processes = processes
  }

  /** Opens all sessions. */
  static async open(job: Job, options: LoadOptions): Promise<Load> {
    const { addresses, tls, namespace, http, database, pool } = options
    const processes = pool.take(job)
    const load = new Load(processes)
    const count = processes.length
    await load.#all((number) => {
      const from = Math.floor((number * job.clients) / count)
      const to = Math.floor(((number + 1) * job.clients) / count)
      return { kind: 'open', part: { ...job, addresses, tls, namespace, http, database, from, to } }
    })
    return load
  }

  /**
   * Lets all clients work, and records for `recordMs` after `warmMs`. If no operation was done in this time, it
   * continues until the first one, because the cost per operation needs at least one.
   *
   * @param look called when the recording begins and when it ends
   */
  async run(options: {
    readonly warmMs: number
    readonly recordMs: number
    readonly look: () => void
  }): Promise<Measured> {
    const { warmMs, recordMs, look } = options
    await this.#all(() => ({ kind: 'start' }))
    await delay(warmMs)
    await this.#all(() => ({ kind: 'record' }))
    look()
    await delay(recordMs)
    await this.#all(() => ({ kind: 'worked' }))
    look()
    const answers = await this.#all(() => ({ kind: 'stop' }))
    return merged(answers.flatMap((answer) => (answer.kind === 'report' ? [answer.report] : [])))
  }

  /** Closes the sessions. */
  async close(): Promise<void> {
    await this.#all(() => ({ kind: 'close' }))
  }

  #all(stepOf: (number: number) => LoadStep): Promise<LoadAnswer[]> {
    return Promise.all(
      this.#processes.map((each, number) => each.command({ ...stepOf(number), job: this.#job })),
    )
  }
}

/** One process if there is one connection or if one clock is necessary. Otherwise as many as allowed. */
export function processesFor(job: Job, processesMax: number): number {
  if (job.shape === 'servers') return APPLICATION_SERVERS
  if (job.shape !== 'connections' || job.work === 'hand-over') return 1
  return Math.max(1, Math.min(processesMax, Math.floor(job.clients / CLIENTS_PER_PROCESS_MIN)))
}

/**
 * With fewer clients, a second process costs more than it helps, because it shares the processor cores with the nodes.
 */
const CLIENTS_PER_PROCESS_MIN = 128
const APPLICATION_SERVERS = 2

/** Adds the results of several processes or periods. */
export function merged(reports: readonly LoadReport[]): Measured {
  const operations = new Histogram()
  const steps = new Map<string, Histogram>()
  let perSecond = 0
  for (const report of reports) {
    const before = operations.count
    operations.add(report.operations)
    perSecond += (operations.count - before) / (report.elapsedMs / 1_000)
    for (const { name, times } of report.steps)
      steps.getOrInsertComputed(name, () => new Histogram()).add(times)
  }
  return {
    elapsedSeconds: Math.max(...reports.map((report) => report.elapsedMs)) / 1_000,
    operations: operations.count,
    perSecond,
    latency: operations.quantiles(),
    steps: Object.fromEntries([...steps].map(([name, times]) => [name, times.quantiles()])),
    load: {
      processes: reports.length,
      cpuSeconds: reports.reduce((sum, report) => sum + report.cpuSeconds, 0),
      rssBytes: reports.reduce((sum, report) => sum + report.rssBytes, 0),
    },
  }
}

class LoadProcess {
  readonly #child: ChildProcess
  #settle: ((answer: LoadAnswer) => void) | undefined

  get isAlive(): boolean {
    return this.#child.connected
  }

  constructor() {
    this.#child = fork(MAIN, { serialization: 'advanced', stdio: ['ignore', 'ignore', 'inherit', 'ipc'] })
    this.#child.on('message', (answer: LoadAnswer) => this.#answer(answer))
    this.#child.on('error', (error) => this.#answer({ kind: 'failed', reason: error.message }))
    this.#child.on('exit', (code, signal) =>
      this.#answer({ kind: 'failed', reason: `a process of the load ended (${signal ?? code})` }),
    )
  }

  /** One at a time. */
  async command(command: LoadCommand): Promise<LoadAnswer> {
    assert(this.#settle === undefined, `${command.kind} before the last command was answered`)
    const answer = await new Promise<LoadAnswer>((resolve) => {
      const timer = setTimeout(() => {
        this.#answer({ kind: 'failed', reason: `no answer in ${limits.commandTimeoutMs} ms` })
      }, limits.commandTimeoutMs)
      this.#settle = (settled) => {
        clearTimeout(timer)
        resolve(settled)
      }
      if (!this.#child.connected) this.#answer({ kind: 'failed', reason: 'a process of the load is gone' })
      else this.#child.send(command)
    })
    if (answer.kind === 'failed') throw new LoadError(`${command.kind}: ${answer.reason}`)
    return answer
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  #answer(answer: LoadAnswer): void {
    const settle = this.#settle
    this.#settle = undefined
    settle?.(answer)
  }
}
