// Needs: cluster
// One rule that finds what the test plants replaces all rules. Each code goes through the
// functions behind the commands, and one-verdict.test.ts runs the commands themselves.
import { connect } from '@tranca/client'
import { type Assessment, assess, collectFacts, type Finding, type FindingCode } from '@tranca/health'
import { assessProbe, checks, QuickAssessor } from '@tranca/health/internal'
import { catalogs } from '@tranca/health/texts'
import type { Evaluator } from '@tranca/node/internal/evaluator'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { evaluatorFor } from '../src/evaluator/as-member.ts'
import { Texts } from '../src/texts/index.ts'
import { verdictText, worstLines } from '../src/verdict.ts'
import { startWatched } from './watched-cluster.ts'

t.setTimeout(400_000)
let planted: Finding[] = []
let broken: Evaluator['run'] | undefined
checks.splice(0, checks.length, ['cluster', () => planted])
const cluster = await startWatched(t, 1, (config) => {
  const run = evaluatorFor(config)
  return { run: (request) => (broken ?? run)(request), release() {} }
})

await t.test('before the first round, the metric is not green', async (t) => {
  t.strictSame(await cluster.metric(1), ['findingsUnknown warn 1'])
})

await t.test('probe warns of a counter, and only tells of a member that is down', async (t) => {
  const values = { namespace: 'shop', counter: 'nf', count: 3 }
  planted = [{ code: 'memberSilent', severity: 'bad', values: { name: 'n2' } }]
  await cluster.round(1)
  t.match(await cluster.command(['probe']), { code: 0, out: /^TRANCA OK.*\nWorst finding: n2 / })
  checks.push(['numbers', () => [{ code: 'numbersLost', severity: 'bad', values }]])
  await cluster.round(1)
  checks.pop()
  for (const who of ['root', 'shop'])
    t.match(await cluster.command(['probe', '-n', 'shop'], who), { code: 1, out: 'lacks 3 confirmed' }, who)
  t.match(await cluster.command(['probe', cluster.gateway.url]), { code: 1, out: 'lacks 3 confirmed' })
  const seen = async (who: string, ...args: string[]) => {
    const { code, out } = await cluster.command([...args, '-o', 'json'], who)
    return [code, out.includes('numbersLost')]
  }
  await until('the line is written', async () => (await seen('shop', 'history', '--faults'))[1])
  for (const args of [['probe', '-n', 'shop'], ['history'], ['status']])
    t.strictSame(await seen('till', ...args), [0, false], `${args[0]} of a credential for other names`)
})

await t.test('history selects by time and by fault, and pads no line', async (t) => {
  const history = (...args: string[]) => cluster.command(['history', ...args])
  const { out } = await history('--faults', '--from', '24h')
  t.match(out, /lacks 3 confirmed.*; namespace shop/)
  t.notMatch(out, / {3}|was installed|no service:/)
  t.match((await history('--from', '24h')).out, 'was installed')
  t.strictSame(JSON.parse((await history('--to', '2020-01-01', '-o', 'json')).out).timeline, [])
  t.equal((await history('--from', '1h', '--to', '2020-01-01')).code, 2)
  t.equal((await history('--faults', '--format', 'json')).code, 2)
})

await t.test('a pipe gets one dated line for each fault, also of one incident', async (t) => {
  const faults = async (...args: string[]) => (await cluster.command(['history', '--faults', ...args])).out
  const { timeline, incidents } = JSON.parse(await faults('-o', 'json'))
  t.ok(incidents.length < timeline.length)
  const [, ...rows] = (await faults()).trimEnd().split('\n')
  t.strictSame(
    rows.map((row) => /^\d{4}-\d\d-\d\d /.test(row)),
    timeline.map(() => true),
  )
})

await t.test('only its own tenant sees who was refused', async (t) => {
  const erp = await connect({ addresses: cluster.addresses, auth: 'shop', namespace: 'shop' })
  await t.rejects(erp.request({ op: 'license.checkout', owner: 'w', user: 'zuleica', feature: 'missing' }))
  await erp.close()
  const sees = async (who: string) =>
    (await cluster.command(['history', '--faults'], who)).out.includes('zuleica')
  t.strictSame([await sees('root'), await sees('shop'), await sees('bakery')], [true, true, false])
})

await t.test('the card of what is over is marked for its link to the timeline', async (t) => {
  planted = [{ code: 'outageOver', severity: 'warn', values: { atMs: 1, count: 1, forMs: 60_000 } }]
  t.match((await cluster.monitor()).cards, [{ finding: { isPast: true } }])
})

await t.test('each finding of the catalog is shown everywhere', async (t) => {
  const { addresses, admin } = cluster
  const reports = await admin.statusOfAll()
  const facts = (await collectFacts(admin, reports, Date.now()))!
  const languages = [new Texts('en'), new Texts('pt-BR')]
  for (const [at, code] of (Object.keys(catalogs.en) as FindingCode[]).entries()) {
    const severity = at % 2 === 0 ? 'bad' : 'warn'
    const names = [...catalogs.en[code].matchAll(/\{(\w+)/g)].map(([, name]) => name)
    planted = [{ code, severity, values: Object.fromEntries(names.map((name) => [name, 1])) }]
    await cluster.round(1)
    const [metric, monitor, alarm, status, { health }] = await Promise.all([
      cluster.metric(1),
      cluster.monitor(),
      cluster.alarm(facts),
      new QuickAssessor(admin).assess(reports, Date.now()),
      admin.ask(addresses[0]!, 'health'),
    ])
    const probe = assessProbe({ address: '', passed: [], tookMs: 0, health })
    const shown = [assess(facts), status, probe, monitor, alarm.data as Assessment].map((one) => [
      one.worstFinding?.code,
      one.worstFinding?.severity,
      verdictText(one, languages[0]!).includes('needs a person'),
      one.worstFinding?.values !== undefined &&
        languages.every((texts) => /: [^{}]+\.$/.test(worstLines(one, texts)[0]!)),
    ])
    t.strictSame(
      [metric, monitor.cards.map(({ finding }) => finding.code), shown],
      [[`${code} ${severity} 1`], [code], Array(5).fill([code, severity, severity === 'bad', true])],
      code,
    )
  }
})

await t.test('a round that fails or hangs says so, and ends no finding', async (t) => {
  planted = ['n1', 'n2'].map((name) => ({ code: 'lagging', severity: 'warn', values: { name } }))
  const failed = ['findingsUnknown warn 1', 'lagging warn 2']
  await cluster.round(1)
  broken = () => Promise.reject(new Error('a defect'))
  await cluster.round(1)
  t.strictSame(await cluster.metric(1), failed)
  t.strictSame(await cluster.metric(1, 'shop'), ['findingsUnknown warn 1'])
  t.match(await cluster.command(['probe']), {
    code: 0,
    out: `Worst finding: ${catalogs.en.findingsUnknown.split('.')[0]}`,
  })
  broken = undefined
  await cluster.round(1)
  t.strictSame(await cluster.metric(1), ['lagging warn 2'])
  broken = () => new Promise(() => {})
  for (const _ of ['pause', 'time limit']) cluster.fireTimer(1)
  t.strictSame(await cluster.metric(1), failed)
  broken = undefined
})

await t.test('what status has no time to read comes from the last round', async (t) => {
  planted = [{ code: 'gapsOverdue', severity: 'bad', values: { overdue: 7 } }]
  await cluster.round(1)
  planted = [{ code: 'numbersUnknown', severity: 'warn', values: {} }]
  t.match((await cluster.command(['status'])).out, 'needs a person now.\nWorst finding: 7 gaps are overdue.')
})

await t.test('a note changes no verdict', async (t) => {
  planted = [{ code: 'inDoubt', severity: 'info', values: { count: 1 } }]
  await cluster.round(1)
  for (const name of ['status', 'health', 'probe'])
    t.notMatch((await cluster.command([name])).out, /Worst|person|WARNING/, name)
})
