import { setTimeout as delay } from 'node:timers/promises'
import { binOf, buildRelease, releases } from '@tranca/testbed/earlier-build'
import { BIN } from '@tranca/testbed/http/gateways'
import { median } from '@tranca/testbed/median'
import { runCommand } from '@tranca/testbed/peers/command'
import { limits } from '@tranca/testbed/peers/limits'
import { tlsToEnv } from '@tranca/testbed/tls'
import { rssBytesOf } from '@tranca/tool'
import { type OwnTarget, startTarget } from '../measure/cluster.ts'
import { type Figure, type Measured, medianWithSpread, type Part, type PartOptions } from './figure.ts'

const STARTS = 5
const COMMANDS = 11
/** V8 gives memory back some seconds after a process has become idle. */
const IDLE_MS = 15_000
const MIB = 1024 * 1024

type Work = () => Promise<unknown>

/** The median times of both, in turns. The first round does not count: it fills the caches. */
async function inTurns(
  rounds: number,
  ...works: readonly [() => Promise<number>, () => Promise<number>]
): Promise<[Measured, number]> {
  const times: [number[], number[]] = [[], []]
  for (let round = 0; round <= rounds; round++) {
    for (const at of [0, 1] as const) times[at].push(await works[at]())
  }
  return [medianWithSpread(times[0].slice(1)), median(times[1].slice(1))]
}

async function timeOf(work: Work): Promise<number> {
  const startedMs = performance.now()
  await work()
  return performance.now() - startedMs
}

/** From the start of the only member's process until it serves. */
async function timeOfStart({ cluster }: OwnTarget, signal: AbortSignal): Promise<number> {
  await cluster.stop('n1')
  const ms = await timeOf(async () => {
    await cluster.restart('n1')
    await cluster.whenReady({ signal })
  })
  await cluster.stop('n1')
  return ms
}

async function withTarget<T>(
  options: Omit<Parameters<typeof startTarget>[0], 'isLicensed'>,
  work: (target: OwnTarget) => Promise<T>,
): Promise<T> {
  const target = await startTarget({ ...options, isLicensed: true })
  try {
    return await work(target)
  } finally {
    await target.close()
  }
}

async function measureStart({ home, signal }: PartOptions): Promise<Figure> {
  const bin = binOf(await buildRelease(releases.last))
  const one = { home, signal, members: 1 }
  const [time, earlier] = await withTarget(one, (ours) =>
    withTarget({ ...one, bin }, (theirs) =>
      inTurns(
        STARTS,
        () => timeOfStart(ours, signal),
        () => timeOfStart(theirs, signal),
      ),
    ),
  )
  return { title: "a member's start", unit: 'ms', ...time, beside: { name: releases.last, value: earlier } }
}

async function measureIdle({ addresses, tls, local }: OwnTarget, signal: AbortSignal): Promise<Figure[]> {
  const options = {
    env: { TRANCA_ADDRESSES: addresses.join(), ...tlsToEnv('TRANCA', tls) },
    timeoutMs: limits.answerTimeoutMs,
    signal,
  }
  const node = (...args: string[]): Promise<string> => runCommand([process.execPath, ...args], options)
  const [status, nothing] = await inTurns(
    COMMANDS,
    () => timeOf(() => node(BIN, 'status')),
    () => timeOf(() => node('-e', '0')),
  )
  await delay(IDLE_MS, undefined, { signal })
  const bytes = Math.max(...local().map(({ pid }) => rssBytesOf(pid)!))
  const empty = Number(await node('-p', 'process.memoryUsage.rss()'))
  return [
    { title: 'tranca status', unit: 'ms', ...status, beside: { name: 'node -e 0', value: nothing } },
    {
      title: 'an idle member, resident',
      unit: 'MiB',
      value: bytes / MIB,
      beside: { name: 'Node alone', value: empty / MIB },
    },
  ]
}

export const start: Part = {
  title: 'Start and memory',
  async measure(options) {
    const { home, signal } = options
    return [
      await measureStart(options),
      ...(await withTarget({ home, signal }, (target) => measureIdle(target, signal))),
    ]
  },
}
