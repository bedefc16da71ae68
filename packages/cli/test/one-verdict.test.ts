// Needs: cluster
// Three troubles in which every service works, each worse than the one before.
import { connect } from '@tranca/client'
import { until } from '@tranca/tool/until'
import t, { type Test } from 'tap'
import { EvaluatorThread } from '../src/evaluator/evaluator-thread.ts'
import { products } from './tenants/provider.ts'
import { startWatched } from './watched-cluster.ts'

t.setTimeout(400_000)
const cluster = await startWatched(t, 3, (config) => new EvaluatorThread(config))
const WORKS = 'Numbers, locks and licenses work.'
const URGENT = `${WORKS} But something needs a person now.`

async function erp(t: Test) {
  const session = await connect({
    addresses: cluster.addresses,
    auth: 'shop',
    namespace: 'shop',
    deadlineMs: 60_000,
  })
  t.teardown(() => session.close())
  return session
}

async function expectEverywhere(
  t: Test,
  wanted: { code: string; line: string; title: string; metric: string; doctor: number },
): Promise<void> {
  const { code, doctor, line, metric, title } = wanted
  await until(`${code} in the monitor`, async () => (await cluster.monitor()).worstFinding?.code === code)
  t.match(JSON.stringify((await cluster.monitor()).cards[0]), code, 'the first card')
  const leader = await cluster.leader()
  await cluster.round(leader)
  t.match((await cluster.metric(leader)).join(), metric)
  for (const name of ['status', 'health'])
    t.match(
      await cluster.command([name]),
      { code: 0, out: new RegExp(`^${line}\nWorst finding: .*${title}`) },
      name,
    )
  t.match(await cluster.command(['doctor']), { code: doctor, out: new RegExp(`^${line}\n.*\n?.*${title}`) })
  for (const port of [[], [cluster.gateway.url]])
    t.match(await cluster.command(['probe', ...port]), {
      code: Number(code === 'numbersLost'),
      out: new RegExp(`${line}.*Worst finding: .*${title}`, 's'),
    })
  t.match(await cluster.alarm(), { text: `${line}\n`, data: { worstFinding: { code } } })
  for (const path of ['/readyz', '/leader']) {
    const answer = await cluster.page(leader, path, '')
    t.strictSame([answer.status, (await answer.text()).includes(code)], [200, false], path)
  }
}

await t.test('an outage of a minute', async (t) => {
  const survivor = await cluster.leader()
  const others = [1, 2, 3].filter((id) => id !== survivor)
  t.strictSame(await cluster.metric(others[0]!), [], 'a follower counts nothing')
  await cluster.round(survivor)
  t.notMatch((await cluster.metric(survivor)).join(), / bad |findingsUnknown/)
  await Promise.all(others.map(cluster.stop))
  await until('no leader', async () => (await cluster.metric(survivor)).join() === 'findingsUnknown warn 1')
  await cluster.passTime(61_000)
  await cluster.round(survivor)
  t.match((await cluster.metric(survivor)).join(), 'noLeader bad 1')
  // The survivor must take part in the election, because only it has seen the outage begin.
  await cluster.start(others[0]!)
  await cluster.admin.request({ op: 'history.list' })
  await cluster.start(others[1]!)
  await cluster.leader()
  await expectEverywhere(t, {
    code: 'outageOver',
    line: WORKS,
    title: 'Nobody led for 1m',
    metric: 'outageOver warn 1',
    doctor: 0,
  })
})

await t.test('five people get no license', async (t) => {
  const session = await erp(t)
  const take = (user: string) =>
    session.request({ op: 'license.checkout', product: products.full, owner: user, user })
  await take('first')
  t.notMatch((await cluster.command(['status'])).out, URGENT, 'a full product alone keeps nobody out')
  for (const user of 'abcde') await t.rejects(take(user), { code: 'exhausted' })
  await expectEverywhere(t, {
    code: 'usersRefused',
    line: URGENT,
    title: '5 users are refused',
    metric: 'productFull warn 1',
    doctor: 0,
  })
})

await t.test('the database has lost three invoices', async (t) => {
  const session = await erp(t)
  const table = { owner: 'u', database: 7 }
  const counter = { ...table, name: 'nf', scope: { company: '', branch: '' } }
  const spec = { kind: 'gapless', digits: 'decimal', width: 4, start: '0001' } as const
  for (const _ of [1, 2, 3]) {
    const { id, value } = await session.request({ op: 'sequence.reserve', ...counter, spec })
    await session.request({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope: counter.scope, id, value })
  }
  const check = { op: 'sequence.checkTable', ...table } as const
  for (let { task } = await session.request(check); task !== undefined;)
    ({ task } = await session.request({ ...check, task, counts: task.spans.map(() => 0) }))
  await expectEverywhere(t, {
    code: 'numbersLost',
    line: URGENT,
    title: 'lacks 3 confirmed',
    metric: 'numbersLost bad 1',
    doctor: 1,
  })
})

await t.test('only their tenant hears of them', async (t) => {
  const leader = await cluster.leader()
  for (const who of ['shop', 'bakery']) {
    const seen = [(await cluster.metric(leader, who)).join()]
    for (const args of [['status'], ['health'], ['probe', '-n', who]])
      seen.push((await cluster.command([...args, '-o', 'json'], who)).out)
    t.strictSame(
      seen.map((text) => text.includes('numbersLost')),
      Array(4).fill(who === 'shop'),
      who,
    )
  }
  t.strictSame(await cluster.metric(leader, 'till'), [], 'it is limited to other names')
  t.equal((await cluster.command(['status'], 'till')).code, 0)
  const { lines } = await cluster.admin.request({ op: 'history.list' })
  t.strictSame(
    lines.filter(({ kind }) => kind.endsWith('.refused')),
    [],
    'nobody has asked for what is denied',
  )
})
