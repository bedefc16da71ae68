// Needs: time
import type { Task } from '@tranca/testbed/load/messages'
import type { ManagedSystem } from '@tranca/testbed/system'
import t from 'tap'
import { phases } from '../src/adversity/phases.ts'
import { adversityLines } from '../src/adversity/print.ts'
import { type AdversityResult, missedAims, momentsOf, phaseResult } from '../src/adversity/result.ts'
import { phasesNamed } from '../src/adversity/run.ts'
import { parseArguments } from '../src/measure/arguments.ts'
import { adversityPage } from '../src/page/adversity.ts'

const phase = (name: string, fromMs: number, toMs: number) => ({ name, fromMs, toMs, leaderIsSilent: false })

/** One task each 10 ms, which takes 2 ms; those that are due while nobody answers end together, after it. */
function tasksOf(toMs: number, silent?: { readonly fromMs: number; readonly toMs: number }): Task[] {
  return Array.from({ length: toMs / 10 }, (_, at) => {
    const dueMs = at * 10
    const waits = silent !== undefined && dueMs >= silent.fromMs && dueMs < silent.toMs
    return { kind: 'lock', dueMs, endMs: (waits ? silent.toMs : dueMs) + 2, ok: true }
  })
}

await t.test('a task that was due while nobody answered counts with its whole delay', async (t) => {
  const tasks = tasksOf(10_000, { fromMs: 6_000, toMs: 6_400 })
  const calm = phaseResult(phase('calm', 0, 5_000), tasks)
  const killed = phaseResult(phase('killed leader', 5_000, 10_000), tasks)
  t.match(calm, { perSecond: 100, errors: 0, silenceMs: 10, latency: { p50Ms: 2, maxMs: 2 } })
  t.match(killed, { perSecond: 100, errors: 0, silenceMs: 410, latency: { maxMs: 402 } })
  t.equal(Math.round(killed.latency.p50Ms), 2)
  t.match(missedAims([calm, killed]), [
    /^killed leader: p99 is \d+.* times/,
    /nothing was answered for 410 ms/,
  ])
  t.strictSame(missedAims([calm, { ...calm, name: 'snapshot' }]), [])
  const hung = { ...killed, latency: calm.latency, leaderIsSilent: true }
  t.strictSame(missedAims([calm, hung]), [], 'a hung leader is noticed only by its silence')
  t.match(missedAims([calm, { ...calm, errors: 2 }]), ['calm: 2 errors'])
  const worst = momentsOf(tasks, { fromMs: 0, toMs: 10_000 }).reduce((a, b) => (b.p99Ms > a.p99Ms ? b : a))
  t.equal(worst.atMs, 6_000, 'and the curve shows where')
})

await t.test('the table is as wide as a terminal, and the page has the curves', async (t) => {
  const tasks = tasksOf(10_000, { fromMs: 6_000, toMs: 9_400 })
  const names = phases.map(({ name }) => name)
  const windows = names.map((name, at) => phase(name, at * 1_250, (at + 1) * 1_250))
  const results = windows.map((window) => phaseResult(window, tasks))
  const result: AdversityResult = {
    format: 1,
    name: 'tranca-adversity',
    startedAt: '2026-01-02T03:04:05Z',
    command: 'npm run bench -- --adversity',
    machine: { cores: 2, model: 'cpu', memoryBytes: 1, system: 'linux', node: '20', loadBefore: 0 },
    offered: 400,
    clients: 20,
    phases: results,
    moments: momentsOf(tasks, { fromMs: 0, toMs: 10_000 }),
    skipped: [{ name: 'one-way cut', reason: 'no root' }],
    missed: missedAims(results),
    verdict: {
      answered: 1_000,
      surprises: [],
      audit: { ok: true, verdicts: [] },
      history: { verdict: 'ok', operations: 1_000, findings: [] },
    } as AdversityResult['verdict'],
    ok: true,
  }
  const lines = adversityLines(result)
  for (const line of lines) t.ok(line.length <= 80, line)
  for (const name of names) t.ok(lines.some((line) => line.startsWith(name)))
  t.match(lines.join('\n'), /one-way cut: not done: no root/)
  const page = adversityPage(result)
  t.equal(page.match(/<svg /g)?.length, 2)
  t.notMatch(page, /<script|NaN|undefined/)
})

await t.test('each phase ends with all members in order', async (t) => {
  for (const { name, run } of phases) {
    const broken = new Set<string>()
    const breaks = (what: string) => async (member: string) => void broken.add(`${what} ${member}`)
    const mends = (what: string) => async (member: string) => {
      t.ok(broken.delete(`${what} ${member}`), `${name}: ${member} was ${what}`)
    }
    const system = {
      members: ['n1', 'n2', 'n3'],
      load: { answered: async () => undefined },
      leader: async () => 'n2',
      whenHealthy: async () => t.equal(broken.size, 0, `${name}: one member at a time`),
      stop: breaks('stopped'),
      kill: breaks('stopped'),
      start: mends('stopped'),
      disks: { slow: breaks('slow'), hang: breaks('slow'), goOn: mends('slow') },
      network: { cut: breaks('cut'), heal: async () => broken.clear() },
      recovery: {
        lose: async ([member]: string[]) => breaks('lost')(member!),
        join: async ([member]: string[]) => mends('lost')(member!),
      },
    } as unknown as ManagedSystem
    const lasts = async () => void t.equal(broken.size, 1, `${name}: one thing is wrong`)
    await run({ system, lasts, growLog: async () => undefined })
    t.equal(broken.size, 0, `${name}: ${[...broken]}`)
  }
})

await t.test('nothing else is measured in that run', async (t) => {
  t.match(parseArguments(['--adversity']), { adversity: true, seconds: 75 })
  t.match(parseArguments(['--adversity', '--quick']), { seconds: 5 })
  t.throws(() => parseArguments(['--adversity', '--stages']), /--adversity: not with --stages/)
  t.match(parseArguments(['--adversity', '--only', 'killed-leader']), { only: ['killed-leader'] })
  t.same(
    phasesNamed(['killed-leader']).map(({ name }) => name),
    ['calm', 'killed leader'],
  )
  t.throws(() => phasesNamed(['lock']), /--only: "lock" is no phase; there are calm, rolling-restart/)
})
