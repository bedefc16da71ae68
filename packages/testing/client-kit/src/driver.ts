import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'

/** What a driver says of one request. */
export type Outcome =
  | { readonly kind: 'ok'; readonly value: Readonly<Record<string, unknown>> }
  | { readonly kind: 'refused'; readonly cause: string; readonly detail: Readonly<Record<string, unknown>> }
  /** The client gave up by itself: `sessionLost`, or words for people. */
  | { readonly kind: 'failed'; readonly reason: string }
  /** The driver has no such operation. */
  | { readonly kind: 'unsupported' }
  /** The process has ended, or writes what is no answer. */
  | { readonly kind: 'broken'; readonly reason: string }

interface Asked {
  readonly line: string
  readonly resolve: (outcome: Outcome) => void
}

const complaintSizeMax = 2_000
/** One program and its arguments: no variable or word of the shell before it, and no operator outside of quotes. */
const simpleCommand =
  /^(?!\s*(?:\w+=|(?:exec|eval|command|time|source|[.!])\s))(?:[^\n;&|()<>'"\\]|\\.|'[^']*'|"[^"\\]*")+$/

/**
 * Lets the client replace its shell. A client that is killed together with its shell ends as an orphan: nobody waits for
 * it, and the benchmark counts its processor time as that of another program.
 */
function replacingShell(command: string): string {
  return process.platform !== 'win32' && simpleCommand.test(command) ? `exec ${command}` : command
}

/**
 * A client in any language, as a process that takes requests as lines of JSON on its standard input and answers them on
 * its standard output. The words are in this package's README.
 */
export class Driver {
  readonly #child: ChildProcess
  readonly #asked = new Map<number, Asked>()
  #lastId = 0
  #complaints = ''
  #broken: string | undefined
  readonly ended: Promise<void>

  /** @param command what a shell would run */
  constructor(command: string) {
    // A group of its own: a shell may stand between this process and the client.
    const child = spawn(replacingShell(command), {
      shell: true,
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
    })
    this.#child = child
    this.ended = new Promise((resolve) => {
      const end = (reason: string) => {
        this.#break(reason)
        resolve()
      }
      child.once('error', (error) => end(error.message))
      child.once('close', (code, signal) => end(`the driver ended (${signal ?? `exit code ${code}`})`))
    })
    child.stdin!.on('error', () => undefined)
    child.stderr!.on('data', (chunk) => {
      this.#complaints = (this.#complaints + chunk).slice(-complaintSizeMax)
    })
    createInterface({ input: child.stdout! }).on('line', (line) => this.#answered(line))
  }

  /** Never rejects: whatever becomes of the request is an outcome. */
  ask(op: string, fields: object = {}): Promise<Outcome> {
    if (this.#broken !== undefined) return Promise.resolve({ kind: 'broken', reason: this.#broken })
    const id = ++this.#lastId
    const line = JSON.stringify({ id, op, ...fields })
    return new Promise((resolve) => {
      this.#asked.set(id, { line, resolve })
      this.#child.stdin!.write(`${line}\n`)
    })
  }

  /** The id of the request that was asked last. */
  get lastId(): number {
    return this.#lastId
  }

  /** Asks as a caller that may leave. `cancel` resolves when the driver has passed the cancellation to its client. */
  begin(op: string, fields: object): { readonly outcome: Promise<Outcome>; cancel(): Promise<Outcome> } {
    const outcome = this.ask(op, { ...fields, cancelable: true })
    const request = this.#lastId
    return { outcome, cancel: () => this.ask('cancel', { request }) }
  }

  /** Stops all its processes, as a machine that sleeps would. */
  pause(): void {
    this.#signal('SIGSTOP')
  }

  resume(): void {
    this.#signal('SIGCONT')
  }

  async end(): Promise<void> {
    this.#signal('SIGKILL')
    await this.ended
  }

  #signal(signal: NodeJS.Signals): void {
    try {
      if (this.#child.pid !== undefined) process.kill(-this.#child.pid, signal)
    } catch {
      // It has ended by itself.
    }
  }

  #answered(line: string): void {
    if (line.trim() === '') return
    let said: Record<string, unknown>
    try {
      said = JSON.parse(line)
    } catch {
      return this.#break(`the driver wrote what is no JSON: ${line.slice(0, 200)}`)
    }
    const asked = this.#asked.get(said.id as number)
    if (asked === undefined)
      return this.#break(`the driver answered what nobody asked: ${line.slice(0, 200)}`)
    this.#asked.delete(said.id as number)
    asked.resolve(
      outcomeOf(said) ?? { kind: 'broken', reason: `no answer of a driver: ${line.slice(0, 200)}` },
    )
  }

  #break(reason: string): void {
    this.#broken ??= this.#complaints === '' ? reason : `${reason}; it said: ${this.#complaints.trim()}`
    for (const { resolve } of this.#asked.values()) resolve({ kind: 'broken', reason: this.#broken })
    this.#asked.clear()
  }
}

function outcomeOf(said: Readonly<Record<string, unknown>>): Outcome | undefined {
  const { ok, refused, detail, failed, unsupported } = said
  if (typeof ok === 'object' && ok !== null) return { kind: 'ok', value: ok as Record<string, unknown> }
  if (typeof refused === 'string') {
    return { kind: 'refused', cause: refused, detail: (detail ?? {}) as Record<string, unknown> }
  }
  if (typeof failed === 'string') return { kind: 'failed', reason: failed }
  return unsupported === true ? { kind: 'unsupported' } : undefined
}

/** In words, for a report. */
export function describeOutcome(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'ok':
      return JSON.stringify(outcome.value)
    case 'refused':
      return `a refusal, ${outcome.cause} ${JSON.stringify(outcome.detail)}`
    case 'failed':
      return `a failure, ${outcome.reason}`
    case 'unsupported':
      return 'no such operation'
    case 'broken':
      return outcome.reason
  }
}
