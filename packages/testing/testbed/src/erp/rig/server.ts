import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '@tranca/tool/until'
import { DrillError } from '../../errors.ts'
import type { CommitProxy } from './commit-proxy.ts'

/** One server of a real ERP on loopback. It reaches PostgreSQL through its own proxy. */
export abstract class ErpServer {
  readonly name: string
  readonly url: string
  readonly proxy: CommitProxy
  readonly logFile: string
  readonly #directory: string
  #child: ChildProcess | undefined

  protected constructor(name: string, port: number, proxy: CommitProxy, directory: string) {
    this.name = name
    this.url = `http://127.0.0.1:${port}/`
    this.proxy = proxy
    this.logFile = join(directory, `${name}.log`)
    this.#directory = directory
  }

  get pid(): number {
    return this.#child!.pid!
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Resolves when the server answers. */
  abstract start(signal: AbortSignal): Promise<void>

  protected async launch(
    command: readonly string[],
    env: NodeJS.ProcessEnv,
    signal: AbortSignal,
  ): Promise<void> {
    const { logFile } = this
    const log = openSync(logFile, 'a')
    // With setpriv the server ends with this process, also if that is killed.
    const args = ['--pdeathsig', 'KILL', ...command]
    this.#child = spawn('setpriv', args, { cwd: this.#directory, env, stdio: ['ignore', log, log] })
    closeSync(log)
    await once(this.#child, 'spawn')
    const answers = () =>
      fetch(this.url, { method: 'HEAD', redirect: 'manual', signal }).then(
        () => true,
        () => !this.isRunning,
      )
    await until(`an answer of the server ${this.name} (see ${logFile})`, answers, {
      pollMs: 250,
      signal,
    })
    if (this.isRunning) return
    throw new DrillError('COMMAND_FAILED', `the server ${this.name} does not start: see ${logFile}`)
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
