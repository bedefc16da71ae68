import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { choosePorts } from '@tranca/dev-cluster'
import { until } from '@tranca/tool/until'
import { DrillError } from '../../errors.ts'
import type { PostgresAddress } from '../../postgres.ts'
import { CommitProxy } from './commit-proxy.ts'
import type { Env, Installation } from './installation.ts'

export const DATABASE = 'erp'
/** After this time PostgreSQL ends the transaction of a frozen server. */
const IDLE_TIMEOUT_S = 10

/** What differs from a server of the drill. */
interface Launch {
  readonly script?: string
  readonly database?: string
  readonly env?: Env
}

/** One `trytond` process on loopback. It reaches PostgreSQL through its own proxy. */
export class TrytonServer {
  readonly name: string
  readonly url: string
  readonly proxy: CommitProxy
  readonly #installation: Installation
  #child: ChildProcess | undefined

  private constructor(name: string, port: number, proxy: CommitProxy, installation: Installation) {
    this.name = name
    this.url = `http://127.0.0.1:${port}/`
    this.proxy = proxy
    this.#installation = installation
  }

  /** The process begins with `start`. */
  static async open(
    name: string,
    installation: Installation,
    postgres: PostgresAddress,
  ): Promise<TrytonServer> {
    const [ports] = await choosePorts('free', 1)
    return new TrytonServer(name, ports!.client, await CommitProxy.open(postgres), installation)
  }

  get pid(): number {
    return this.#child!.pid!
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Resolves when the server answers. */
  async start(signal: AbortSignal, launch: Launch = {}): Promise<void> {
    const { script = '/usr/bin/trytond', database = DATABASE } = launch
    const { directory, python } = this.#installation
    const env = {
      ...this.#installation.env(this.proxy.port),
      PGSSLMODE: 'disable',
      TRYTOND_WEB__LISTEN: new URL(this.url).host,
      TRYTOND_TRANCA__IDLE_TIMEOUT: String(IDLE_TIMEOUT_S),
      ...launch.env,
    }
    const logFile = join(directory, `${this.name}.log`)
    const log = openSync(logFile, 'a')
    // With setpriv the server ends with this process, also if that is killed.
    const args = [
      '--pdeathsig',
      'KILL',
      ...this.#installation.command(python, [script, '-v', '-d', database]),
    ]
    this.#child = spawn('setpriv', args, { cwd: directory, env, stdio: ['ignore', log, log] })
    closeSync(log)
    await once(this.#child, 'spawn')
    const answers = () =>
      fetch(this.url, { method: 'HEAD', signal }).then(
        () => true,
        () => !this.isRunning,
      )
    await until(`an answer of Tryton's server ${this.name} (see ${logFile})`, answers, {
      pollMs: 250,
      signal,
    })
    if (this.isRunning) return
    throw new DrillError('COMMAND_FAILED', `Tryton's server ${this.name} does not start: see ${logFile}`)
  }

  freeze(): void {
    this.#child!.kill('SIGSTOP')
  }

  thaw(): void {
    this.#child!.kill('SIGCONT')
  }

  async kill(): Promise<void> {
    if (!this.isRunning) return
    const ended = once(this.#child!, 'exit')
    this.#child!.kill('SIGKILL')
    await ended
  }

  async close(): Promise<void> {
    await this.kill()
    this.proxy.close()
  }
}
