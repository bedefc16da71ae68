import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Lab } from './lab.ts'

/** Connections that are made anew; a session of the TypeScript client, and one of the Python client. */
export const clients = ['fresh', 'standing', 'python'] as const

export type Client = (typeof clients)[number]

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
  readonly silentMs: Readonly<Record<Client, number>>
  /** How long two machines answered at the address. */
  readonly twoOwnersMs: number
}

/** One machine answers, another one, and the first again: within this time the address was at both. */
const TOGETHER_MS = 100

/** A host that knows one address: a client there, and an observer that asks every 20 ms who has it. */
export class Watcher {
  readonly #children: ChildProcess[] = []
  readonly #moments: Record<Client, number[]> = { fresh: [], standing: [], python: [] }
  readonly #owners: { readonly atMs: number; readonly hardware: string }[] = []
  readonly whenReady: Promise<void>

  /** @param preload options of Node for the TypeScript client */
  constructor(
    lab: Lab,
    ports: { readonly client: string; readonly admin: string },
    preload: readonly string[] = [],
  ) {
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
    this.#run(lab, [...python, lab.atMoving(ports.client)], ([, atMs]) => {
      this.#moments.python.push(Number(atMs))
    })
    this.whenReady = new Promise((resolve) => {
      const client = [process.execPath, ...preload, CLIENT, lab.atMoving(ports.client), ports.admin]
      this.#run(lab, client, ([kind, atMs]) => {
        if (kind === 'ready') resolve()
        else this.#moments[kind as Client].push(Number(atMs))
      })
    })
  }

  /** Whether these have had an answer since then; if all have, the observer must have had one as well. */
  isServed(sinceMs: number, who: readonly Client[] = clients): boolean {
    const isSeen = who !== clients || (this.#owners.at(-1)?.atMs ?? 0) > sinceMs
    return isSeen && who.every((client) => (this.#moments[client].at(-1) ?? 0) > sinceMs)
  }

  between(fromMs: number, toMs: number): Sight {
    const gapOf = (moments: readonly number[]): number => {
      const inside = moments.filter((atMs) => atMs > fromMs && atMs < toMs)
      const edges = [fromMs, ...inside, toMs]
      return Math.max(...edges.slice(1).map((atMs, at) => atMs - edges[at]!))
    }
    const owners = this.#owners.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
    const doubles = owners.filter(({ hardware }, at) => {
      const [before, after] = [owners[at - 1], owners[at + 1]]
      if (before?.hardware !== after?.hardware || before?.hardware === hardware) return false
      return before !== undefined && after !== undefined && after.atMs - before.atMs < TOGETHER_MS
    })
    const [first, last] = [doubles[0], doubles.at(-1)]
    const twoOwnersMs = first && last ? Math.max(20, last.atMs - first.atMs) : 0
    const { fresh, standing, python } = this.#moments
    return {
      silentMs: { fresh: gapOf(fresh), standing: gapOf(standing), python: gapOf(python) },
      twoOwnersMs,
    }
  }

  /** The longest time without an answer for the TypeScript session. */
  longestSilence(sinceMs: number): { readonly fromMs: number; readonly toMs: number } {
    const edges = [sinceMs, ...this.#moments.standing.filter((atMs) => atMs > sinceMs), monotonicMs()]
    return edges
      .slice(1)
      .map((toMs, at) => ({ fromMs: edges[at]!, toMs }))
      .reduce((longest, one) => (one.toMs - one.fromMs > longest.toMs - longest.fromMs ? one : longest))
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
