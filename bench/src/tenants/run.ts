import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, openAdmin } from '@tranca/client'
import type { DevMember } from '@tranca/dev-cluster'
import { binOf, buildRelease, releases } from '@tranca/testbed/earlier-build'
import { median } from '@tranca/testbed/median'
import { cpuSecondsOf, rssBytesOf } from '@tranca/tool'
import { checkQuiet } from '../headline/quiet.ts'
import { type OwnTarget, type Protection, startTarget } from '../measure/cluster.ts'
import { untilQuiet } from '../measure/growth/growth.ts'
import { untilLevel } from '../measure/recovery/level.ts'
import { type LongWork, measureEntries } from './entries.ts'
import { measurePhase, neighborsWork, type Phase } from './phases.ts'
import { addTenants, openTenant, openTools, tranca } from './provider.ts'

const COUNTERS_EACH = 1_000
/** For the checkpoint of the new counters. */
const SETTLE_MS = 11_000
const SETTLE_SECONDS_MAX = 60
const DOCTOR = { tenants: 300, counters: 330, runs: 3 } as const

interface Options extends Protection {
  readonly quick: boolean
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

interface Size {
  readonly tenants: number
  readonly counters: number
  readonly phases: readonly Phase[]
  /** Of a follower: its memory, and how long it needs after a kill, and after the loss of its data. */
  readonly rssBytes: number
  readonly startMs: number
  readonly catchUpMs: number
}

export interface TenantsResult {
  readonly empty: Phase
  readonly sizes: readonly Size[]
  readonly entries: readonly LongWork[]
  /** The leader's processor time for one `doctor`, in this build and in the last release. */
  readonly doctor: {
    readonly tenants: number
    readonly counters: number
    readonly ms: number
    readonly releaseMs: number
  }
}

export async function runTenants(options: Options): Promise<TenantsResult> {
  const { quick, signal, onEvent } = options
  const release = binOf(await buildRelease(releases.last))
  if (!quick) await checkQuiet(signal)
  const scale = quick ? 0.1 : 1
  const cluster = await measureCluster(options, scale)
  onEvent('doctor, beside the last release')
  const tenants = DOCTOR.tenants * scale
  const [ms, releaseMs] = [
    await doctorMs(options, tenants, undefined),
    await doctorMs(options, tenants, release),
  ]
  onEvent('long entries')
  const doctor = { tenants, counters: tenants * DOCTOR.counters, ms, releaseMs }
  return { ...cluster, doctor, entries: await measureEntries(1_000_000 * scale) }
}

async function measureCluster(
  options: Options,
  scale: number,
): Promise<Pick<TenantsResult, 'empty' | 'sizes'>> {
  const { signal, onEvent, quick } = options
  const target = await startTarget({ ...options, isLicensed: false })
  await using stack = new AsyncDisposableStack()
  stack.defer(target.close)
  const admin = openAdmin(target.addresses, target.cluster.network)
  stack.defer(() => admin.close())
  const small = await openTenant(target, 'small')
  stack.defer(() => small.close())
  const tools = await openTools(target, signal)
  stack.defer(tools.close)
  const watched = (name: string): Promise<Phase> =>
    measurePhase(name, small, admin, () => tools.watch(quick ? 3_000 : 30_000))
  // The compiler works in the first one.
  await measurePhase('', small, admin, () => tools.watch(3_000))
  const empty = await watched('empty cluster')
  const sizes: Size[] = []
  for (const tenants of [100 * scale, 1_000 * scale]) {
    onEvent(`${tenants} tenants`)
    await addTenants(target, sizes.at(-1)?.tenants ?? 0, tenants, COUNTERS_EACH)
    await delay(SETTLE_MS, undefined, { signal })
    const recovery = await measureRecovery(target, admin, signal)
    // The follower still compacts what it has received.
    await untilQuiet(
      target.local().map(({ pid }) => pid),
      { settleSecondsMax: SETTLE_SECONDS_MAX, signal },
    )
    const phases = [await watched('doctor and monitor')]
    // The numbers in doubt stay, so only the last size has these neighbors.
    const works = sizes.length === 0 ? {} : neighborsWork(target, admin, scale)
    for (const [name, work] of Object.entries(works))
      phases.push(await measurePhase(name, small, admin, work))
    sizes.push({ tenants, counters: tenants * COUNTERS_EACH, phases, ...recovery })
  }
  return { empty, sizes }
}

async function measureRecovery({ cluster }: OwnTarget, admin: Admin, signal: AbortSignal) {
  const leader = await cluster.leader({ signal })
  const follower = cluster.members.find((member) => member !== leader)!
  const rssBytes = rssBytesOf(follower.pid) ?? Number.NaN
  const returnMs = async ({ name, id }: DevMember, meanwhile?: () => void): Promise<number> => {
    await cluster.kill(name)
    meanwhile?.()
    const sinceMs = performance.now()
    await cluster.restart(name)
    await cluster.whenReady({ signal })
    await untilLevel(admin, await cluster.leader({ signal }), id, signal)
    return performance.now() - sinceMs
  }
  const startMs = await returnMs(follower)
  return {
    rssBytes,
    startMs,
    catchUpMs: await returnMs(follower, () => rmSync(follower.data, { recursive: true })),
  }
}

async function doctorMs(options: Options, tenants: number, bin: string | undefined): Promise<number> {
  const target = await startTarget({ ...options, hardlocks: false, isLicensed: false, members: 1, bin })
  try {
    await addTenants(target, 0, tenants, DOCTOR.counters)
    await delay(SETTLE_MS, undefined, { signal: options.signal })
    const { pid } = target.cluster.members[0]!
    const times: number[] = []
    for (let run = 0; run < DOCTOR.runs; run += 1) {
      const before = cpuSecondsOf(pid) ?? Number.NaN
      await tranca(target, ['doctor'], bin)
      times.push(1_000 * ((cpuSecondsOf(pid) ?? Number.NaN) - before))
    }
    return median(times)
  } finally {
    await target.close()
  }
}
