import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Lab } from './lab.ts'

/** Connections that are made anew; a session of the TypeScript client, and one of the Python client. */
const usualClients = ['fresh', 'standing', 'python'] as const
/** All kinds of clients that can be watched: `usualClients`, the Python client for asyncio, and the Java client. */
const allClients = [...usualClients, 'asyncio', 'java'] as const

export type Client = (typeof allClients)[number]

/** A measured duration in ms for each kind of client that took part in the failover test. */
export type ByClient = Readonly<
  Partial<Record<Client, number>> & Record<(typeof usualClients)[number], number>
>

const CLIENT = fileURLToPath(new URL('./client-main.js', import.meta.url))
/** Python's sockets speak ARP; Node's do not. */
const sources = fileURLToPath(new URL('../../../src/address', import.meta.url))
const OBSERVER = join(sources, 'observer.py')
const PYTHON_CLIENT = join(sources, 'standing_client.py')
const PYTHON_PACKAGE = join(sources, '../../../../client-python')

/** Milliseconds of the machine's monotonic clock: the same in all its processes. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** What was seen between two moments, in ms. */
export interface Sight {
  /** The longest time without an answer. */
  readonly silentMs: ByClient
  /**
   * How much later each connected client was served again after a fault than a probe that opens a new connection each
   * time. Comparing the lengths of their outages would not show this. The probe's outage can begin later, because a
   * leader that is cut off from the other members still answers the probe.
   */
  readonly laterMs: ByClient
  /** How long two machines answered at the address. */
  readonly twoOwnersMs: number
}

interface Gap {
  readonly fromMs: number
  readonly toMs: number
}

function longestGap(moments: readonly number[], fromMs: number, toMs: number): Gap {
  const edges = [fromMs, ...moments.filter((atMs) => atMs > fromMs && atMs < toMs), toMs]
  return edges
    .slice(1)
    .map((toMs, at) => ({ fromMs: edges[at]!, toMs }))
    .reduce((longest, one) => (one.toMs - one.fromMs > longest.toMs - longest.fromMs ? one : longest))
}

/** One machine answers, another one, and the first again: within this time the address was at both. */
const TOGETHER_MS = 100

/** A host that knows one address: a client there, and an observer that asks every 20 ms who has it. */
export class Watcher {
  readonly #children: ChildProcess[] = []
  readonly #clients: readonly Client[]
  readonly #moments: Record<Client, number[]> = { fresh: [], standing: [], python: [], asyncio: [], java: [] }
  readonly #owners: { readonly atMs: number; readonly hardware: string }[] = []
  readonly whenReady: Promise<void>

  /**
   * @param preload the Node.js command-line options for the process of the TypeScript client
   * @param java the command that starts the Java client. If it is given, the Java and asyncio clients are watched too.
   */
  constructor(
    lab: Lab,
    ports: { readonly client: string; readonly admin: string },
    preload: readonly string[] = [],
    java?: readonly string[],
  ) {
    this.#clients = java === undefined ? usualClients : allClients
    const own = lab.ownOf('app')
    this.#run(lab, ['python3', OBSERVER, 'eth0', own, lab.address], ([atMs, hardware]) => {
      this.#owners.push({ atMs: Number(atMs), hardware: hardware! })
    })
    const python = [
      'env',
      `PYTHONPATH=${PYTHON_PACKAGE}`,
      'PYTHONDONTWRITEBYTECODE=1',
      'python3',
      PYTHON_CLIENT,
    ]
    const programs = [[...python, 'python'], ...(java === undefined ? [] : [[...python, 'asyncio'], java])]
    for (const program of programs) {
      this.#run(lab, [...program, lab.atMoving(ports.client)], ([kind, atMs]) => {
        this.#moments[kind as Client].push(Number(atMs))
      })
    }
    this.whenReady = new Promise((resolve) => {
      const client = [process.execPath, ...preload, CLIENT, lab.atMoving(ports.client), ports.admin]
      this.#run(lab, client, ([kind, atMs]) => {
        if (kind === 'ready') resolve()
        else this.#moments[kind as Client].push(Number(atMs))
      })
    })
  }

  /** Whether these have had an answer since then; if all have, the observer must have had one as well. */
  isServed(sinceMs: number, who: readonly Client[] = this.#clients): boolean {
    const isSeen = who !== this.#clients || (this.#owners.at(-1)?.atMs ?? 0) > sinceMs
    return isSeen && who.every((client) => (this.#moments[client].at(-1) ?? 0) > sinceMs)
  }

  between(fromMs: number, toMs: number): Sight {
    const byClient = (measure: (gap: Gap) => number) =>
      Object.fromEntries(
        this.#clients.map((client) => [client, measure(longestGap(this.#moments[client], fromMs, toMs))]),
      ) as ByClient
    const owners = this.#owners.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
    const doubles = owners.filter(({ hardware }, at) => {
      const [before, after] = [owners[at - 1], owners[at + 1]]
      if (before?.hardware !== after?.hardware || before?.hardware === hardware) return false
      return before !== undefined && after !== undefined && after.atMs - before.atMs < TOGETHER_MS
    })
    const [first, last] = [doubles[0], doubles.at(-1)]
    const twoOwnersMs = first && last ? Math.max(20, last.atMs - first.atMs) : 0
    const fresh = longestGap(this.#moments.fresh, fromMs, toMs)
    return {
      silentMs: byClient((gap) => gap.toMs - gap.fromMs),
      laterMs: byClient((gap) => gap.toMs - fresh.toMs),
      twoOwnersMs,
    }
  }

  /** The longest time without an answer for the TypeScript session. */
  longestSilence(sinceMs: number): Gap {
    return longestGap(this.#moments.standing, sinceMs, monotonicMs())
  }

  async close(): Promise<void> {
    for (const child of this.#children) {
      const ended = new Promise((resolve) => child.once('exit', resolve))
      if (child.exitCode === null && child.signalCode === null && child.kill('SIGKILL')) await ended
    }
  }

  #run(lab: Lab, command: readonly string[], onLine: (words: readonly string[]) => void): void {
    const [program, ...args] = [...lab.at('app'), ...command]
    // In the drill's session they would all share one part of a busy processor, and record their own waiting as silence.
    const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'inherit'], detached: true })
    createInterface({ input: child.stdout! }).on('line', (line) => onLine(line.split(' ')))
    this.#children.push(child)
  }
}
