import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { V8_POOL_OPTION } from '@tranca/tool/internal/garbage-collector'

export interface ProcessEnd {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

const ACKNOWLEDGE_MS = 30_000

/** The command line that ships: it is found where it is installed, for it knows this package, and not the other way. */
const ownBin = (): string => fileURLToPath(import.meta.resolve('tranca/bin'))

/**
 * One member's operating-system process: `tranca node start --config FILE`, its log appended to a file.
 * It has a process group of its own, so that Ctrl-C reaches only the one who stops the cluster in order;
 * and it ends when its standard input does, so that it never outlives a parent that was killed.
 */
export class MemberProcess {
  readonly pid: number
  readonly whenExited: Promise<ProcessEnd>
  readonly #child: ChildProcess
  readonly #logFile: string
  #end: ProcessEnd | undefined

  /**
   * Starts the process of one member.
   *
   * @param options.behind a wrapper command that is put before the member's command line. It must replace itself with
   *   the member (exec), and not stay as its parent process.
   * @param options.bin the path of another build's `tranca` program, to run instead of this build's
   * @param options.canSetDate opens the IPC channel that {@link shiftDate} needs
   */
  constructor(
    configFile: string,
    logFile: string,
    options: {
      readonly behind?: readonly string[] | undefined
      readonly bin?: string | undefined
      readonly canSetDate?: boolean | undefined
    } = {},
  ) {
    const { behind = [], bin = ownBin() } = options
    this.#logFile = logFile
    const log = openSync(logFile, 'a')
    try {
      // Another build runs as it was released.
      const node = options.bin === undefined ? [process.execPath, V8_POOL_OPTION] : [process.execPath]
      const own = [...node, bin, 'node', 'start', '--config', configFile, '--until-stdin-ends']
      const [program, ...args] = [...behind, ...own]
      const channel = options.canSetDate ? (['ipc'] as const) : []
      this.#child = spawn(program!, args, { detached: true, stdio: ['pipe', log, log, ...channel] })
    } finally {
      closeSync(log)
    }
    this.pid = this.#child.pid ?? -1
    // A write error of a pipe whose reader was killed is no news: the exit is.
    this.#child.stdin?.on('error', () => undefined)
    this.whenExited = new Promise((resolve, reject) => {
      this.#child.once('error', reject)
      this.#child.once('exit', (code, signal) => {
        this.#end = { code, signal }
        resolve(this.#end)
      })
    })
    // Who waits for the exit sees the failure; nobody has to.
    this.whenExited.catch(() => undefined)
  }

  /** How it ended, or `undefined` while it runs. */
  get end(): ProcessEnd | undefined {
    return this.#end
  }

  kill(signal: NodeJS.Signals): void {
    if (this.#end === undefined) this.#child.kill(signal)
  }

  /** Makes the member add `dateShiftMs` to the date of its log entries, and waits for its acknowledgment. */
  async shiftDate(dateShiftMs: number): Promise<void> {
    this.#child.send({ dateShiftMs })
    await once(this.#child, 'message', { signal: AbortSignal.timeout(ACKNOWLEDGE_MS) })
  }

  /** Stops it cleanly; after `graceMs` by force. */
  async stop(graceMs: number): Promise<ProcessEnd> {
    if (this.#end === undefined) this.#child.kill('SIGTERM')
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), graceMs)
    try {
      return await this.whenExited
    } finally {
      clearTimeout(timer)
    }
  }

  /** The log's last lines, for a message that says why it did not start. */
  lastWords(lines: number): string {
    try {
      return readFileSync(this.#logFile, 'utf8').trimEnd().split('\n').slice(-lines).join('\n')
    } catch {
      return ''
    }
  }
}
