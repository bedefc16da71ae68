import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'

/** A process that the user's command has left running. */
export interface Remaining {
  readonly pid: number
  readonly command: string
  readonly isInGroup: boolean
}

const POLL_MS = 10
/** How long to wait after SIGKILL. A process that is still there then hangs in the kernel. */
const KILLED_WAIT_MS = 400
const NAME_LENGTH_MAX = 40

/**
 * The process group of a user's command.
 * A process that has left the group, such as a daemon, is found by a marker variable in its environment.
 */
export class ProcessGroup {
  readonly #id: number

  /** @param id the process id of the group's leader, which was started with `detached` */
  constructor(id: number) {
    this.#id = id
  }

  /** Sends a signal to the process group. Returns false if the group has no process left. */
  signal(signal: NodeJS.Signals | 0): boolean {
    try {
      if (process.platform === 'win32') return signalTree(this.#id, signal)
      process.kill(-this.#id, signal)
      return true
    } catch (error) {
      // EPERM means that the group still has a process, which belongs to another user.
      return (error as NodeJS.ErrnoException).code === 'EPERM'
    }
  }

  /**
   * Sends SIGTERM to the group, waits for `graceMs`, and then kills the remaining processes.
   * @param mark if given, processes with this variable in their environment are ended too
   */
  async end(graceMs: number, mark?: string): Promise<void> {
    if (!this.#signalAll('SIGTERM', mark) || (await this.#isGone(graceMs, mark))) return
    this.#signalAll('SIGKILL', mark)
    await this.#isGone(KILLED_WAIT_MS, mark)
  }

  /** Whether the group ends by itself within this time. An abort ends the wait. */
  endsWithin(withinMs: number, signal: AbortSignal): Promise<boolean> {
    return this.#isGone(withinMs, undefined, signal)
  }

  #signalAll(signal: NodeJS.Signals, mark: string | undefined): boolean {
    const outside = mark === undefined ? [] : this.remaining(mark).filter(({ isInGroup }) => !isInGroup)
    for (const { pid } of outside) {
      try {
        process.kill(pid, signal)
      } catch {
        // The process has ended already, or cannot be signaled. In that case, `remaining` reports it.
      }
    }
    return this.signal(signal) || outside.length > 0
  }

  async #isGone(withinMs: number, mark: string | undefined, signal?: AbortSignal): Promise<boolean> {
    const untilMs = performance.now() + withinMs
    while (this.#isLiving(mark)) {
      if (performance.now() >= untilMs || signal?.aborted) return false
      await delay(POLL_MS)
    }
    return true
  }

  /** Returns true while a process is left. It prefers /proc, because a signal also finds zombie processes. */
  #isLiving(mark: string | undefined): boolean {
    return entriesOf('/proc').length === 0 ? this.signal(0) : this.remaining(mark).length > 0
  }

  /** Lists the group's processes, and those with `mark` in their environment. Without /proc, the list is empty. */
  remaining(mark?: string): Remaining[] {
    const found: Remaining[] = []
    for (const name of entriesOf('/proc')) {
      const pid = Number(name)
      if (!Number.isInteger(pid) || pid === process.pid) continue
      const stat = read(`/proc/${pid}/stat`)
      // Skip the process's name, which is in parentheses, and may itself contain spaces and parentheses.
      const [state, , group] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
      if (state === undefined || state === '' || state === 'Z') continue
      const isMarked = () => mark !== undefined && read(`/proc/${pid}/environ`).split('\0').includes(mark)
      const isInGroup = Number(group) === this.#id
      if (isInGroup || isMarked()) found.push({ pid, command: commandOf(pid), isInGroup })
    }
    return found
  }
}

/** Kills a process and its descendants on Windows, which has neither process groups nor SIGTERM. */
function signalTree(id: number, signal: NodeJS.Signals | 0): boolean {
  process.kill(id, 0)
  if (signal !== 0) spawnSync('taskkill', ['/pid', String(id), '/t', '/f'], { windowsHide: true })
  return true
}

function commandOf(pid: number): string {
  const words = read(`/proc/${pid}/cmdline`).split('\0').join(' ').trim()
  return [...words].slice(0, NAME_LENGTH_MAX).join('')
}

function entriesOf(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    // This system has no /proc.
    return []
  }
}

/** Reads a file in /proc. Returns an empty text if its process has ended, or belongs to another user. */
function read(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
