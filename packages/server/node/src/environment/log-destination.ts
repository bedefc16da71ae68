import { Buffer } from 'node:buffer'
import { constants, fstatSync, openSync, write, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { limits } from '../limits.ts'

/**
 * Writes log lines to an output that may fail, such as a full disk, a pipe that nobody reads, or a broken device.
 *
 * Failed writes are retried, and lines are buffered up to a limit. Further lines are dropped, and a later line reports
 * how many. No error reaches the caller, so a member never stops because it cannot write its log.
 */
export class LogDestination {
  static #output: LogDestination | undefined

  /** The log destination for standard output. All members that run in this process share this one instance. */
  static get output(): LogDestination {
    LogDestination.#output ??= new LogDestination()
    return LogDestination.#output
  }

  /** The number of failed writes. A write to a pipe that is temporarily full is not counted. */
  errors = 0
  /** The number of log lines that were dropped because the buffer was full. */
  lost = 0
  readonly #fd: number
  /**
   * The wrapper of the log's file descriptor, if that is a socket. The reference is kept because the descriptor would
   * be closed if the wrapper were garbage collected.
   */
  readonly socket: Socket | undefined
  #waiting: string[] = []
  #waitingSize = 0
  /**
   * The bytes that are currently being written to the log. After a partial write, the rest is written before any new
   * line, so that no line is split.
   */
  #current: Buffer | undefined
  #unreportedLostLines = 0
  #isBusy = false

  constructor(fd = 1) {
    this.socket = isSocket(fd) ? unblocked(fd) : undefined
    this.#fd = this.socket ? fd : reopened(fd)
  }

  write(line: string): void {
    if (this.#waitingSize + line.length > limits.logBacklogSizeMax) {
      this.lost++
      this.#unreportedLostLines++
      return
    }
    this.#waiting.push(line)
    this.#waitingSize += line.length
    this.#next()
  }

  /**
   * Writes the buffered log lines synchronously, before the process exits. It tries once, and does not wait for a
   * blocked output.
   */
  flushSync(): void {
    if (this.#isBusy) return
    try {
      writeSync(this.#fd, this.#take())
      this.#current = undefined
    } catch {
      this.errors++
    }
  }

  #next(): void {
    if (this.#isBusy || (this.#current === undefined && this.#waiting.length === 0)) return
    this.#isBusy = true
    const bytes = this.#take()
    write(this.#fd, bytes, 0, bytes.length, null, (error, written) => {
      this.#current = written === bytes.length ? undefined : bytes.subarray(written)
      if (error !== null && error.code !== 'EAGAIN') this.errors++
      if (error === null) {
        this.#isBusy = false
        return this.#next()
      }
      const pauseMs = error.code === 'EAGAIN' ? limits.logFullPauseMs : limits.logRetryMs
      // The retry timer is unreferenced, so that log lines that cannot be written do not keep the process alive.
      setTimeout(() => {
        this.#isBusy = false
        this.#next()
      }, pauseMs).unref()
    })
  }

  #take(): Buffer {
    if (this.#current !== undefined) return this.#current
    if (this.#unreportedLostLines > 0) {
      const line = {
        level: 40,
        time: Date.now(),
        lines: this.#unreportedLostLines,
        msg: 'log lines were lost',
      }
      this.#waiting.push(`${JSON.stringify(line)}\n`)
      this.#unreportedLostLines = 0
    }
    this.#current = Buffer.from(this.#waiting.join(''))
    this.#waiting = []
    this.#waitingSize = 0
    return this.#current
  }
}

function isSocket(fd: number): boolean {
  try {
    return fstatSync(fd).isSocket()
  } catch {
    // On Windows, `fstat` fails for some kinds of log output. The result is false, because log output on Windows is
    // never a socket.
    return false
  }
}

/**
 * Opens the same file or pipe again in non-blocking mode, and returns the new descriptor. A separate descriptor is used
 * so that the mode does not affect other processes that write to the same output.
 */
function reopened(fd: number): number {
  const { O_WRONLY, O_APPEND, O_NONBLOCK, O_NOCTTY } = constants
  // Windows has neither `O_NONBLOCK` nor /proc, so the original descriptor is used.
  if (O_NONBLOCK === undefined) return fd
  try {
    return openSync(`/proc/self/fd/${fd}`, O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY)
  } catch {
    // The log output cannot be reopened, because the system has no /proc or this user may not open the file. Use the
    // original descriptor.
    return fd
  }
}

/**
 * Switches a socket descriptor to non-blocking mode, which libuv does when the descriptor is wrapped in a `Socket`.
 * Unlike a file, a socket (such as systemd's journal) cannot be opened again in that mode.
 */
function unblocked(fd: number): Socket {
  const socket = new Socket({ fd, readable: false, writable: true })
  socket.on('error', () => {})
  socket.unref()
  return socket
}
