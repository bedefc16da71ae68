import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type DevCluster, openPlan, startDevCluster } from '@tranca/dev-cluster'
import { until } from '@tranca/tool/until'
import type { Io } from '../src/io.ts'
import { run } from '../src/run.ts'

export { until }

/** The built program, as a user starts it. */
export const BIN = fileURLToPath(new URL('../../bin/tranca.js', import.meta.url))

/** Only ends what hangs: a cluster takes a minute to start where ten programs want each core. */
const DEADLINE_MS = 300_000
const LOG_LINES = 30

export interface Ran {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stdout: string
  readonly stderr: string
}

export interface Started {
  readonly pid: number
  readonly stdout: () => string
  readonly stderr: () => string
  readonly ended: Promise<Ran>
  kill(signal: NodeJS.Signals): void
}

export interface Surroundings {
  readonly addresses?: readonly string[]
  /** State directory: sessions and the like of this test only. */
  readonly state: string
  readonly env?: Readonly<Record<string, string>>
}

/** Starts `tranca` with nothing of this machine's own surroundings. */
export function start(args: readonly string[], surroundings: Surroundings): Started {
  return startProcess(process.execPath, [BIN, ...args], surroundings)
}

export function startProcess(file: string, args: readonly string[], surroundings: Surroundings): Started {
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'], env: environmentOf(surroundings) })
  let stdout = ''
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
  })
  const ended = new Promise<Ran>((resolve, reject) => {
    child.once('error', reject)
    child.once('close', (code, signal) => resolve({ code, signal, stdout, stderr }))
  })
  return {
    pid: child.pid ?? -1,
    stdout: () => stdout,
    stderr: () => stderr,
    ended,
    kill: (signal) => child.kill(signal),
  }
}

/** What `tranca dev -o json` says when its cluster is ready. */
export interface DevSaid {
  readonly addresses: readonly string[]
  readonly leader: string
  readonly http: string
}

/**
 * Starts `tranca dev`, and waits until its cluster is ready. It has ports of its own: on those that it would choose, a
 * cluster of another test may listen, or begin to while this one stops and starts again.
 */
export async function startDev<T extends DevSaid>(
  directory: string,
  options: { readonly members?: number; readonly args?: readonly string[] },
  surroundings: Surroundings,
): Promise<{ dev: Started; said: T }> {
  const { members = 3, args = [] } = options
  await openPlan({ directory, members, fresh: false, ports: 'free', hosts: undefined })
  const dev = start(['dev', '--dir', directory, ...args, '-o', 'json'], surroundings)
  return { dev, said: await whenReady<T>(dev) }
}

/** What a `tranca dev -o json` says; fails with its complaint if it ends before. */
export async function whenReady<T extends DevSaid>(dev: Started): Promise<T> {
  let ended: Ran | undefined
  void dev.ended.then((ran) => {
    ended = ran
  })
  await until('the cluster is ready', () => {
    if (ended) throw new Error(`it ended with ${ended.code ?? ended.signal}: ${ended.stderr}`)
    return dev.stdout().endsWith('}\n')
  }).catch((error: Error) => {
    throw new Error(`${error.message}\n${dev.stderr()}`)
  })
  return JSON.parse(dev.stdout()) as T
}

/**
 * Runs `tranca` to its end inside of this process: the same code, without the start of a process, which takes longer than
 * most commands. A handle that a command leaves open keeps the test file from ending. What hands its streams to another
 * program (`lock run`), or becomes a node, needs a process: `start(...).ended`.
 */
export async function tranca(args: readonly string[], surroundings: Surroundings): Promise<Ran> {
  const io = memoryIo(environmentOf(surroundings), () => Date.now())
  const code = await run(args, io)
  return { code, signal: null, stdout: io.out(), stderr: io.err() }
}

/** The same with `-o json`: parses what it said; throws, with what it complained about, if it failed. */
export async function trancaJson<T>(args: readonly string[], surroundings: Surroundings): Promise<T> {
  const { code, stdout, stderr } = await tranca([...args, '-o', 'json'], surroundings)
  if (code !== 0) throw new Error(`tranca ${args.join(' ')}: exit code ${code}: ${stderr}`)
  return JSON.parse(stdout) as T
}

function environmentOf({ addresses, state, env }: Surroundings): Record<string, string> {
  return {
    PATH: process.env.PATH ?? '',
    HOME: state,
    USER: 'tester',
    // Under Wine, each process needs scripts/wine-keep-alive.mjs.
    ...(process.platform === 'win32' && { NODE_OPTIONS: process.env.NODE_OPTIONS ?? '' }),
    XDG_STATE_HOME: state,
    ...(addresses === undefined ? {} : { TRANCA_ADDRESSES: addresses.join(',') }),
    TRANCA_TIMEOUT: '30s',
    ...env,
  }
}

/** Time-outs for a machine whose disk and processor belong to others half of the time. */
export const calmTiming = { heartbeatMs: 100, electionMs: 1_500 }

export async function startTestCluster(
  directory: string,
  members = 3,
  vendorPublicKey?: string,
): Promise<DevCluster> {
  const cluster = await startDevCluster({
    directory,
    members,
    ports: 'free',
    timing: calmTiming,
    logLevel: 'info',
    vendorPublicKey,
  })
  try {
    await cluster.whenReady({ timeoutMs: DEADLINE_MS })
    return cluster
  } catch (error) {
    await cluster.close()
    throw error
  }
}

/** The ends of the members' logs, for a test that failed: its directory is removed afterwards. */
export function logsOf(cluster: DevCluster): string {
  return cluster.members
    .map(
      ({ name, log }) =>
        `${name}:\n${readFileSync(log, 'utf8').trimEnd().split('\n').slice(-LOG_LINES).join('\n')}`,
    )
    .join('\n')
}

/** An Io that keeps what is said. */
export function memoryIo(
  env: Readonly<Record<string, string>> = {},
  now = () => 1_795_262_400_000,
): Io & { out(): string; err(): string } {
  let out = ''
  let err = ''
  return {
    stdout: {
      write: (text) => {
        out += text
      },
      columns: 100,
    },
    stderr: {
      write: (text) => {
        err += text
      },
      columns: 100,
    },
    env,
    now,
    onSignal: () => () => undefined,
    out: () => out,
    err: () => err,
  }
}
