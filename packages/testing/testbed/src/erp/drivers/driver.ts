import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Act, DriverAnswer } from './protocol.ts'

/** The error of each act that a process has not answered before its end. */
export const DRIVER_ENDED = 'driverEnded'

/** How a driver is started. */
export interface Program {
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

/** One process of an application, in any language. */
export class Driver {
  readonly started: Promise<DriverAnswer>
  /** The exit code, or null after a signal. */
  readonly ended: Promise<number | null>
  readonly #child: ChildProcess
  readonly #waiting = new Map<number | undefined, (answer: DriverAnswer) => void>()
  #hasEnded = false

  constructor({ command, env }: Program, variables: Readonly<Record<string, string>>, log: string) {
    const file = openSync(log, 'a')
    this.#child = spawn(command[0]!, command.slice(1), {
      env: { ...process.env, ...env, ...variables },
      stdio: ['pipe', 'pipe', file],
    })
    closeSync(file)
    this.#child.stdin!.on('error', () => undefined)
    this.started = new Promise((resolve) => this.#waiting.set(undefined, resolve))
    createInterface(this.#child.stdout!).on('line', (line) => {
      // A process that is killed may leave half a line.
      if (!line.startsWith('{') || !line.endsWith('}')) return
      const answer = JSON.parse(line) as DriverAnswer
      this.#waiting.get(answer.id)?.(answer)
      this.#waiting.delete(answer.id)
    })
    this.ended = new Promise<number | null>((resolve) => {
      this.#child.once('close', resolve).once('error', () => resolve(127))
    }).finally(() => {
      this.#hasEnded = true
      for (const resolve of this.#waiting.values()) resolve({ error: DRIVER_ENDED })
    })
  }

  get pid(): number {
    return this.#child.pid!
  }

  async play(act: Act): Promise<DriverAnswer> {
    if (this.#hasEnded || this.#child.stdin!.writableEnded) return { error: DRIVER_ENDED }
    this.#child.stdin!.write(`${JSON.stringify(act)}\n`)
    return new Promise((resolve) => this.#waiting.set(act.id, resolve))
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.ended
  }

  freeze(): void {
    this.#child.kill('SIGSTOP')
  }

  /** The process goes on, if it is frozen. It completes its acts, closes its session, and ends. */
  async stop(): Promise<void> {
    this.#child.stdin!.end()
    this.#child.kill('SIGCONT')
    await this.ended
  }
}
