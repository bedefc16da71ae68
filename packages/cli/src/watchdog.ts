import { type ChildProcess, spawn } from 'node:child_process'

const RENEW_MS = 100
/** The watchdog's deadline is this much later than the session's, so that a working `lock run` acts first. */
const SLACK_MS = 250

/**
 * The watchdog's program. It reads lines of `group untilMs isAsked`. When its input ends or `untilMs` passes, it ends
 * the group and all marked processes. The mark also finds a command whose group it has not learned yet.
 */
const SCRIPT = `
const fs = require('node:fs')
const mark = process.argv[1], graceMs = Number(process.argv[2])
process.title = 'lock-watchdog'
let group = 0, untilMs = Infinity, isAsked = 0, timer, isStopping = false
const now = () => Number(process.hrtime.bigint() / 1000000n)
const attempt = (action) => { try { return action() } catch {} }
const isMarked = (pid) => attempt(() => fs.readFileSync('/proc/' + pid + '/environ', 'utf8').split('\\0').includes(mark))
const groupOf = (pid) => attempt(() => Number(fs.readFileSync('/proc/' + pid + '/stat', 'utf8').split(') ').pop().split(' ')[2]))
const groups = new Set()
function signalAll(signal) {
  const marked = (attempt(() => fs.readdirSync('/proc')) ?? []).filter(Number).filter(isMarked)
  for (const id of [group, ...marked.map(groupOf)]) if (id > 1) groups.add(id)
  for (const id of groups) attempt(() => process.kill(-id, signal))
}
function stop() {
  if (isStopping) return
  isStopping = true
  // A command that is just being loaded shows no environment yet.
  if (!isAsked) setTimeout(signalAll, 20, 'SIGTERM')
  setTimeout(() => { signalAll('SIGKILL'); process.exit() }, 20 + graceMs)
}
function arm() {
  clearTimeout(timer)
  // Lines that have arrived meanwhile are read first.
  timer = setTimeout(() => setImmediate(() => (now() >= untilMs ? stop() : arm())), Math.max(1, untilMs - now()))
}
require('node:readline').createInterface({ input: process.stdin }).on('close', stop).on('line', (line) => {
  [group, untilMs, isAsked] = line.split(' ').map(Number)
  arm()
})
`

/** Returns a monotonic time in milliseconds that is the same in all processes of a machine. */
const now = () => Number(process.hrtime.bigint() / 1_000_000n)

/**
 * A second process that ends the user's command if `lock run` is killed, or stalls until its session expires.
 * It must start before the command. Windows has no process groups, and so no watchdog.
 */
export class Watchdog {
  readonly #process: ChildProcess | undefined
  readonly #remainingMs: () => number
  readonly #timer: NodeJS.Timeout
  readonly #overdue = new AbortController()
  #group = 0
  #untilMs: number
  #isAsked = false

  /** @param mark a variable in the command's environment, by which the watchdog finds its processes */
  constructor(mark: string, graceMs: number, remainingMs: () => number) {
    this.#remainingMs = remainingMs
    this.#untilMs = now() + remainingMs() + SLACK_MS
    if (process.platform !== 'win32') {
      this.#process = spawn(process.execPath, ['-e', SCRIPT, mark, String(graceMs)], {
        detached: true,
        stdio: ['pipe', 'ignore', 'ignore'],
        // Clear the mark of an outer `lock run`, which would otherwise end the watchdog together with this process.
        env: { ...process.env, NODE_OPTIONS: '', TRANCA_RUN: '' },
      })
      this.#process.on('error', () => undefined).stdin?.on('error', () => undefined)
    }
    this.#renew()
    this.#timer = setInterval(() => this.#renew(), RENEW_MS)
  }

  /** This signal aborts if the watchdog got a new deadline too late, and may therefore have stopped the command. */
  get overdue(): AbortSignal {
    return this.#overdue.signal
  }

  watch(group: number): void {
    this.#group = group
    this.#renew()
  }

  /** Tells the watchdog to send only SIGKILL, because this process sends SIGTERM itself. */
  leaveOnlyForce(): void {
    this.#isAsked = true
    this.#renew()
  }

  #renew(): void {
    if (this.#process === undefined) return
    const dueMs = this.#untilMs
    const [nowMs, remainingMs] = [now(), this.#remainingMs()]
    if (remainingMs > 0) this.#untilMs = Math.max(dueMs, nowMs + remainingMs + SLACK_MS)
    this.#process.stdin?.write(`${this.#group} ${this.#untilMs} ${Number(this.#isAsked)}\n`)
    if (now() >= dueMs) this.#overdue.abort()
  }

  dismiss(): void {
    clearInterval(this.#timer)
    this.#process?.kill('SIGKILL')
  }
}
