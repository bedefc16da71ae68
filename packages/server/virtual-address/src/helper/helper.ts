import { type ChildProcess, spawn } from 'node:child_process'
import { connect } from 'node:net'
import type { Duplex } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Order, Outcome } from '../keeper.ts'
import { limits } from '../limits.ts'
import { type InterfaceAddress, monotonicMs } from '../linux/linux-machine.ts'
import type { AddressMachine, ShortLease } from '../machine.ts'
import { afterAwake } from './awake-timer.ts'
import { Lines, type Request, readReply } from './protocol.ts'

const PROGRAM = fileURLToPath(new URL('./main.js', import.meta.url))
const CAPABILITIES = '-all,+net_admin,+net_raw'
/**
 * A shell that starts the program again, unless it ended in order, as it does when the node is gone. The node cannot do it:
 * it may have no capabilities by then. One that ends soon after its start is started again after a pause. If the node is
 * gone, the program gets one more try to drop the address. Signals to the whole group are for the node.
 */
export const AGAIN = `trap "" INT TERM HUP
until begun=$(date +%s); "$@"; do
  [ -d /proc/$PPID ] || { "$@"; exit; }
  [ $(($(date +%s) - begun)) -ge 10 ] || sleep 1
done`

interface Waiting {
  readonly order: Order
  readonly request: Request
  readonly answer: (outcome: Outcome) => void
}

/** The program, with the shell that starts it again. It speaks at descriptor 3. */
export function helperCommand({ address, interface: device, prefix }: InterfaceAddress): string[] {
  return ['/bin/sh', '-c', AGAIN, 'tranca-address', process.execPath, PROGRAM, address, `${prefix}`, device]
}

export interface HelperOptions {
  /** Whom it runs as, with the group of that name; default: as this process. */
  readonly user?: string | undefined
  /** Path of a socket: the system starts a helper for each connection, and this process needs no right at all. */
  readonly socket?: string | undefined
}

/**
 * The helper process, as the node uses it. It starts with two capabilities of this process and no others. After that,
 * the node itself needs no capabilities.
 *
 * A helper that dies is started again and gets the orders that have no answer: each may be carried out twice. Meanwhile
 * the kernel keeps the address, until the moment that was ordered last and no longer.
 */
export class Helper implements AddressMachine {
  /** Undefined for a helper that the system started. */
  readonly #child: ChildProcess | undefined
  readonly #exited: Promise<void>
  readonly #stream: Duplex
  readonly #waiting = new Map<number, Waiting>()
  #number = 0
  #pid: number | undefined
  #restarts = 0
  #ended: string | undefined

  constructor(place: InterfaceAddress, { socket, user }: HelperOptions = {}) {
    const child = socket === undefined ? start(place, user) : undefined
    this.#child = child
    this.#stream = socket === undefined ? (child?.stdio[3] as Duplex) : connect(socket)
    this.#exited = new Promise((resolve) => {
      if (child === undefined) this.#stream.once('close', () => resolve())
      else child.once('exit', () => resolve())
    })
    const lines = new Lines()
    this.#stream.setEncoding('utf8')
    this.#stream.on('data', (chunk: string) => lines.read(chunk, (line) => this.#read(line)))
    this.#stream.on('error', ({ message }) => {
      if (socket !== undefined)
        this.#end(`${socket}: the helper for the address cannot be reached: ${message}`)
    })
    this.#stream.once('close', () =>
      this.#end('the helper process for the address has ended: restart the node'),
    )
    child?.once('error', ({ message }) => this.#end(`the helper for the address does not start: ${message}`))
  }

  /** Process id of the helper; undefined before its first answer. */
  get pid(): number | undefined {
    return this.#pid
  }

  get restarts(): number {
    return this.#restarts
  }

  async probe(): Promise<Outcome> {
    const outcome = await this.#ask('probe', (number) => ({ number, op: 'probe' }))
    // If this process was stalled, a TCP connection by which the old leader extended its lease on the virtual IP
    // address may still wait to be accepted. Let the event loop accept it first. Otherwise the caller could take the
    // address while that lease still runs.
    await nextTurn()
    return outcome
  }

  renew(untilMs: number, leasedMs = untilMs, short?: ShortLease): Promise<Outcome> {
    return this.#ask('renew', (number) => {
      // In this order, a pause between the two readings of the clock makes the time shorter, never longer.
      const aheadMs = monotonicMs() - performance.now()
      return {
        number,
        op: 'renew',
        untilMs: untilMs + aheadMs,
        leasedMs: leasedMs + aheadMs,
        short: short && { ...short, untilMs: short.untilMs + aheadMs },
      }
    })
  }

  drop(): Promise<Outcome> {
    return this.#ask('drop', (number) => ({ number, op: 'drop' }))
  }

  async close(): Promise<void> {
    if (this.#ended !== undefined) return
    this.#child?.ref()
    this.#stream.end()
    // The other kind closes its end when the address is gone.
    if (this.#child !== undefined) this.#stream.destroy()
    await this.#exitedInTime()
    this.#stream.destroy()
    this.#child?.unref()
  }

  /** One that hangs must not keep the node: another one drops the address, or the kernel does. */
  #exitedInTime(): Promise<void> {
    return new Promise((resolve) => {
      const hung = setTimeout(() => this.#killHung(), limits.helperMs)
      const late = setTimeout(resolve, 2 * limits.helperMs)
      void this.#exited.then(() => {
        clearTimeout(hung)
        clearTimeout(late)
        resolve()
      })
    })
  }

  #ask(order: Order, requestOf: (number: number) => Request): Promise<Outcome> {
    return new Promise((resolve) => {
      const fail = (reason: string): void => resolve({ kind: order, obstacle: 'failed', reason })
      if (this.#ended !== undefined) return fail(this.#ended)
      const request = requestOf(++this.#number)
      const firstMs = this.#pid === undefined ? limits.helperStartMs : limits.helperMs
      let cancel = afterAwake(firstMs, () => {
        // Another one takes its place, and gets the order as well.
        this.#killHung()
        cancel = afterAwake(limits.helperMs, () => {
          this.#waiting.delete(request.number)
          fail(`the helper process for the address does not answer, though it was started again`)
        })
      })
      const answer = (outcome: Outcome): void => {
        cancel()
        resolve(outcome)
      }
      this.#waiting.set(request.number, { order, request, answer })
      this.#send(request)
    })
  }

  #send(request: Request): void {
    this.#stream.write(`${JSON.stringify(request)}\n`)
  }

  #read(line: string): void {
    const reply = readReply(line)
    if (reply === undefined) return
    if ('began' in reply) {
      const isAnother = this.#pid !== undefined
      this.#pid = reply.began
      if (!isAnother) return
      this.#restarts++
      // What the one before had read is lost.
      for (const { request } of this.#waiting.values()) this.#send(request)
      return
    }
    const asked = this.#waiting.get(reply.number)
    this.#waiting.delete(reply.number)
    asked?.answer(reply.outcome)
  }

  #killHung(): void {
    if (this.#pid === undefined) return
    try {
      process.kill(this.#pid, 'SIGKILL')
    } catch {
      // It has ended by now.
    }
  }

  #end(reason: string): void {
    this.#ended ??= reason
    for (const { order, answer } of this.#waiting.values()) {
      answer({ kind: order, obstacle: 'failed', reason: this.#ended })
    }
    this.#waiting.clear()
  }
}

function start(place: InterfaceAddress, user: string | undefined): ChildProcess {
  const command = helperCommand(place)
  const [first, ...args] = process.getuid?.() === 0 ? [...reduced(user), ...command] : command
  // In a group of its own: Ctrl-C is for the node.
  const child = spawn(first!, args, { detached: true, stdio: ['ignore', 'ignore', 'inherit', 'pipe'] })
  child.unref()
  return child
}

/** Keeps two of root's capabilities. The others cannot come back. */
function reduced(user: string | undefined): string[] {
  const who = user ? [`--reuid=${user}`, `--regid=${user}`, '--init-groups'] : []
  const sets = ['--inh-caps', '--ambient-caps', '--bounding-set'].map((set) => `${set}=${CAPABILITIES}`)
  return ['setpriv', ...who, ...sets, '--no-new-privs']
}
