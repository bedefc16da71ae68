// A provider's cluster: its tenants, and the tools that watch it.
import { execFile } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type Session } from '@tranca/client'
import { BIN, GatewayProcesses } from '@tranca/testbed/http/gateways'
import { request } from '@tranca/testbed/http/request'
import { readTls, tlsToEnv } from '@tranca/testbed/tls'
import type { OwnTarget } from '../measure/cluster.ts'

/** An administrator's `doctor` and the alarm jobs of three members, which read the same, each run once a minute. */
const DOCTOR_EVERY_MS = 15_000
const PARTS = 16
const REQUESTS_AT_ONCE = 64

export const SPEC = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const

export function openTenant(
  { addresses, tls }: OwnTarget,
  namespace: string,
  ttlMs?: number,
): Promise<Session> {
  return connect({ addresses, namespace, ...(ttlMs && { ttlMs }), ...(tls && { tls: readTls(tls)! }) })
}

/** Draws once from each of `count` counters. */
export async function drawFromEach(
  session: Session,
  count: number,
  counterAt: (at: number) => { readonly name: string; readonly branch: string },
): Promise<void> {
  const spec = { ...SPEC, kind: 'fast' } as const
  const bundle = (first: number): Promise<unknown> => {
    const parts = Array.from({ length: Math.min(PARTS, count - first) }, (_, at) => {
      const { name, branch } = counterAt(first + at)
      return { op: 'sequence.next', name, scope: { company: '01', branch }, spec } as const
    })
    return session.request({ op: 'bundle', owner: 'setup', parts })
  }
  for (let first = 0; first < count; first += PARTS * REQUESTS_AT_ONCE) {
    const length = Math.min(REQUESTS_AT_ONCE, Math.ceil((count - first) / PARTS))
    await Promise.all(Array.from({ length }, (_, at) => bundle(first + at * PARTS)))
  }
}

export async function addTenants(
  target: OwnTarget,
  from: number,
  to: number,
  counters: number,
): Promise<void> {
  for (let tenant = from; tenant < to; tenant += 1) {
    const session = await openTenant(target, `tenant-${tenant}`)
    await drawFromEach(session, counters, (at) => ({ name: `series-${at % 5}`, branch: `branch-${at}` }))
    await session.close()
  }
}

/** Runs the command line in a process of its own. `doctor` ends with 1 if it has found something. */
export function tranca({ addresses, tls }: OwnTarget, args: readonly string[], bin = BIN): Promise<string> {
  const env = {
    ...process.env,
    ...tlsToEnv('TRANCA', tls),
    TRANCA_ADDRESSES: addresses.join(),
    TRANCA_TIMEOUT: '120s',
  }
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [bin, ...args], { env }, (error, stdout, stderr) => {
      if (error === null || (args[0] === 'doctor' && error.code === 1)) resolve(stdout)
      else reject(new Error(`tranca ${args.join(' ')}: ${stderr}${stdout}`))
    })
  })
}

/** Starts a gateway. `watch` keeps the monitor's first page open and runs `doctor` for so long. */
export async function openTools(target: OwnTarget, signal: AbortSignal) {
  const gateways = await GatewayProcesses.open(target.cluster, 1, signal)
  const showMonitor = async (over: AbortSignal): Promise<void> => {
    while (!over.aborted) {
      const answer = await request(`${gateways.urls[0]}/v1/monitor/now`, {
        ...readTls(target.tls),
        signal: over,
      }).catch((error: unknown) => {
        if (!over.aborted) throw error
      })
      if (answer && answer.status !== 200)
        throw new Error(`the monitor answers ${answer.status}: ${answer.text}`)
    }
  }
  const runDoctors = async (forMs: number): Promise<void> => {
    for (let leftMs = forMs; leftMs > 0; leftMs -= DOCTOR_EVERY_MS)
      await Promise.all([
        tranca(target, ['doctor']),
        delay(Math.min(leftMs, DOCTOR_EVERY_MS), undefined, { signal }),
      ])
  }
  return {
    async watch(forMs: number): Promise<void> {
      const over = new AbortController()
      await Promise.all([showMonitor(over.signal), runDoctors(forMs).finally(() => over.abort())])
    },
    close: () => gateways.close(),
  }
}
