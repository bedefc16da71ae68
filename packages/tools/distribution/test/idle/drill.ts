import { fork } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { releases } from '@tranca/testbed/earlier-build'
import { type DrillContext, defineDrill } from '@tranca/testbed/runner'
import { table, whole } from '@tranca/testbed/text'
import { UsageError } from '@tranca/tool'
import { freshRoot } from '../package/root.ts'
import { buildLastRelease, buildPackage } from '../production/packages.ts'
import type { Installation } from './installation.ts'
import { sum, type Usage, usageOf } from './usage.ts'

const home = join(import.meta.dirname, '../../../../../..')
const work = join(home, '.tranca/machines')
const SAMPLES_A_MINUTE = 12
/** Two builds that use the same must not fail by chance. */
const NOISE = 1.1

interface Row {
  readonly title: string
  /** A counter is shown as its growth in a minute, and a level as its mean. */
  readonly kind: 'counter' | 'level'
  readonly of: (usage: Usage) => number
  readonly isTotal?: true
}

const rows: readonly Row[] = [
  { title: 'processor, ms a minute', kind: 'counter', of: (one) => one.processorMs, isTotal: true },
  { title: '  member', kind: 'counter', of: (one) => one.memberMs },
  { title: '  address helper', kind: 'counter', of: (one) => one.helperMs },
  { title: "  timers' jobs", kind: 'counter', of: (one) => one.jobsMs },
  { title: 'packets a minute', kind: 'counter', of: (one) => one.packets, isTotal: true },
  { title: 'resident memory, MiB', kind: 'level', of: (one) => one.memberMiB + one.helperMiB, isTotal: true },
  { title: '  member', kind: 'level', of: (one) => one.memberMiB },
  { title: '  address helper', kind: 'level', of: (one) => one.helperMiB },
  { title: '  shared pages counted once', kind: 'level', of: (one) => one.proportionalMiB },
]

export const drill = defineDrill({
  name: 'idle',
  summary: 'what an idle installed machine uses, beside the last release',
  about: `Installs this build and release ${releases.last} side by side, each on three machines by its docs/first-hour.md:
    with TLS, TPMs, a virtual address, the gateway and the timers. Then the ERPs stop. The figures are the mean of the three
    machines.`,
  needs: ['root', 'production'],
  options: {
    minutes: { about: 'how long it measures', range: [1, 1_440], default: 2 },
    settle: { about: 'seconds before it measures', range: [0, 86_400], default: 60 },
    package: { about: 'a .deb that was built before', text: 'FILE' },
  },
  async run({ minutes, settle, package: given }, context) {
    const { say, signal } = context
    if (given !== undefined && !existsSync(given)) throw new UsageError(`--package: ${given}: no such file`)
    const root = await freshRoot(work)
    const earlier = await buildLastRelease(home, root)
    const deb = given === undefined ? await buildPackage(home, join(work, 'package')) : resolve(given)
    const sides = await Promise.all(
      [{ deb, checkout: home }, earlier].map((build) => install({ ...build, root, folder: work }, context)),
    )
    say(`  installed; it measures for ${minutes} min, after ${settle} s`)
    await pause(settle * 1_000, undefined, { signal })
    const [now, before] = await Promise.all(sides.map((pids) => measure(pids, minutes, signal)))
    const results = rows.map((row, at) => ({ ...row, now: now![at]!, before: before![at]! }))
    const cells = results.map((one) => [
      one.title,
      whole(one.now),
      whole(one.before),
      (one.now / one.before).toFixed(2),
    ])
    for (const line of table(['', 'this build', releases.last, 'ratio'], cells)) say(line)
    const worse = results.filter((one) => one.isTotal && one.now > NOISE * one.before)
    return [
      {
        promise: 'it uses at most a tenth more than the release',
        violations: worse.map(({ title }) => title),
      },
    ]
  },
})

/** @returns the first process of each member's machine */
async function install(installation: Installation, { defer, signal }: DrillContext): Promise<string[]> {
  const child = fork(join(import.meta.dirname, 'installation.js'), [JSON.stringify(installation)])
  const ended = once(child, 'exit')
  defer(() => {
    child.kill('SIGTERM')
    return ended
  })
  const failed = ended.then(() => Promise.reject(new Error(`${installation.deb} could not be installed`)))
  const [pids] = await Promise.race([once(child, 'message', { signal }), failed])
  return pids as string[]
}

/** @returns the figure of each row */
async function measure(pids: readonly string[], minutes: number, signal: AbortSignal): Promise<number[]> {
  const mean = (values: readonly number[]): number => sum(values) / values.length
  const startMs = performance.now()
  const samples = [pids.map(usageOf)]
  while (samples.length <= minutes * SAMPLES_A_MINUTE) {
    const dueMs = startMs + (samples.length * 60_000) / SAMPLES_A_MINUTE
    await pause(Math.max(0, dueMs - performance.now()), undefined, { signal })
    samples.push(pids.map(usageOf))
  }
  return rows.map(({ kind, of }) => {
    const values = samples.map((machines) => mean(machines.map(of)))
    return kind === 'level' ? mean(values) : (values.at(-1)! - values[0]!) / minutes
  })
}
