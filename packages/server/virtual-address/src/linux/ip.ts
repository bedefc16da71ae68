import { type ChildProcess, spawn } from 'node:child_process'
import { limits } from '../limits.ts'
import { systemEnv } from './command.ts'

/** The answers of iproute2 to some commands, in order. */
export interface IpAnswer {
  /** The result of each `show`. */
  readonly tables: readonly (readonly unknown[])[]
  /** The errors; empty: everything was done. */
  readonly said: string
}

/** Marks the end of each answer: the answer to this command always exists and is always the same. */
const END = 'netconf show dev lo\n'
const isEnd = (line: string): boolean => /^\[\{"family":"\w+","interface":"lo",/.test(line)

/**
 * One process of iproute2 for all commands (`ip -batch`). An answer takes a millisecond. A new process for each command
 * would take tens of milliseconds on a busy machine, but the address must leave in time there too.
 */
export class Ip {
  #child: ChildProcess | undefined
  #held = ''
  #lines: string[] = []
  #answered: ((answer: IpAnswer) => void) | undefined
  /** There is only one open question at a time. */
  #last: Promise<unknown> = Promise.resolve()

  /** @param commands arguments of `ip`, one command in each line */
  ask(...commands: readonly string[]): Promise<IpAnswer> {
    const answer = this.#last.then(() => this.#ask(commands))
    this.#last = answer
    return answer
  }

  close(): void {
    this.#child?.stdin?.end()
    this.#child = undefined
  }

  #ask(commands: readonly string[]): Promise<IpAnswer> {
    return new Promise((resolve) => {
      const child = this.#child ?? this.#start()
      const timer = setTimeout(() => child.kill('SIGKILL'), limits.commandMs)
      this.#answered = (answer) => {
        clearTimeout(timer)
        this.#answered = undefined
        resolve(answer)
      }
      child.stdin!.write(`${commands.map((line) => `${line}\n`).join('')}${END}`)
    })
  }

  #start(): ChildProcess {
    // Errors and answers come in the order of the commands.
    const child = spawn('sh', ['-c', 'exec ip -json -force -batch - 2>&1'], {
      env: systemEnv,
      stdio: ['pipe', 'pipe', 'ignore'],
    })
    this.#child = child
    this.#held = ''
    this.#lines = []
    const end = (why: string): void => {
      if (this.#child === child) this.#child = undefined
      const said = [...this.#lines, this.#held, why].filter((line) => line !== '').join(' ')
      this.#answered?.({ tables: [], said })
    }
    child.stdin!.on('error', () => undefined)
    child.stdout!.setEncoding('utf8').on('data', (chunk: string) => this.#read(chunk))
    child.once('error', ({ message }) => end(message))
    child.once('close', () => end('ip (iproute2) has ended'))
    return child
  }

  #read(chunk: string): void {
    const lines = (this.#held + chunk).split('\n')
    this.#held = lines.pop()!
    for (const line of lines) {
      if (!isEnd(line)) {
        this.#lines.push(line)
        continue
      }
      const all = this.#lines
      this.#lines = []
      const isTable = (one: string): boolean => one.startsWith('[')
      this.#answered?.({
        tables: all.filter(isTable).map((one) => JSON.parse(one) as unknown[]),
        said: all.filter((one) => !isTable(one) && !one.startsWith('Command failed')).join(' '),
      })
    }
  }
}
