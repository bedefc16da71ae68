// Needs: cluster
// An administrator closes old periods, removes a program's mistake and then the tenant, and an auditor checks the records.

import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { withSession } from '@tranca/client'
import { whenIdle } from '@tranca/settlement'
import { shellWord } from '@tranca/tool/sentences'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { startTestCluster, tranca, trancaJson } from './kit.ts'

t.setTimeout(800_000)

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
t.teardown(() => cluster.close())
const { addresses } = cluster
const surroundings = { addresses, state, env: { TRANCA_NAMESPACE: 'shop' } }
const ask = (...args: string[]) => tranca(args, surroundings)
const askJson = (...args: string[]) => trancaJson<object>(args, surroundings)
const file = (name: string) => join(state, name)
const shop = { addresses, client: 'erp', namespace: 'shop', ttlMs: 600_000, deadlineMs: 60_000 }
const spec = { kind: 'gapless', digits: 'decimal', width: 4, start: '0001', reset: 'year' } as const
const ITEMS = 1_100

await withSession(shop, async (session) => {
  for (const period of ['2019', '2020']) {
    const about = { owner: 'u', name: 'nf', scope: { company: '', branch: '', period } }
    const { value } = await session.request({ op: 'sequence.reserve', ...about, spec })
    await session.request({ op: 'sequence.confirm', ...about, value })
  }
  const draw = {
    owner: 'u',
    scope: { company: '', branch: '' },
    spec: { ...spec, kind: 'fast', reset: 'never' },
  } as const
  await Promise.all(
    Array.from({ length: ITEMS }, (_, at) =>
      session.request({ op: 'sequence.next', ...draw, name: `item-${at}` }),
    ),
  )
})

await t.test('a copy that takes several entries can be waited for', async (t) => {
  await withSession({ ...shop, namespace: 'staging' }, async (session) => {
    await session.request({ op: 'sequence.copy', from: 'shop', database: 2 })
    await whenIdle(session)
    t.equal((await session.request({ op: 'sequence.list', namespace: 'staging', limit: 1 })).total, ITEMS + 2)
  })
})

await t.test('without a confirmation, it only shows what will go', async (t) => {
  const remove = ['sequence', 'remove', 'item-*']
  const shown = await ask(...remove)
  t.match(shown.stdout.replaceAll('\n', ' '), /Sequences: 1100\. Counters: 1100\. .*item-0, item-1,/)
  t.notMatch(shown.stdout, /.{81}/)
  t.match(await askJson(...remove), { counters: ITEMS, state: 'open', isRemoved: false })
  t.equal((await ask(...remove, '--records', file('items'))).code, exitCodes.usage)
  t.notOk(existsSync(file('items')))
  writeFileSync(file('taken'), 'mine')
  t.match((await ask(...remove, '--records', file('taken'), '--yes')).stderr, /already exists/)
  t.equal((await ask(...remove, '--records', file('no/folder'), '--yes')).code, exitCodes.usage)
  t.match(await askJson(...remove), { state: 'open' })
  t.equal((await ask('sequence', 'remove', 'iten-*')).code, exitCodes.refused)
})

await t.test('an interrupted removal is finished, and its names stay refused', async (t) => {
  await withSession(shop, (session) => session.request({ op: 'sequence.close', name: 'item-*' }))
  writeFileSync(file('items'), 'of the first run')
  const remove = ['sequence', 'remove', 'item-*', '--records', file('items'), '--yes']
  t.match(await askJson(...remove), { counters: ITEMS, isRemoved: true, records: file('items.2') })
  t.equal(readFileSync(file('items.2'), 'utf8').trimEnd().split('\n').length, 2 * ITEMS + 2)
  t.match(await ask(...remove), { code: 0, stderr: /removed already/ })
  t.match(
    (await ask('sequence', 'get', 'item-7')).stderr,
    `tranca sequence remove ${shellWord('item-*')} --reuse -n shop`,
  )
})

await t.test(
  'the counters of wrong companies go, and the refusal says how to allow them again',
  async (t) => {
    await withSession(shop, (session) =>
      session.request({
        op: 'sequence.next',
        owner: 'u',
        name: 'till',
        scope: { company: 'order-1', branch: '' },
        spec: { ...spec, kind: 'fast', reset: 'never' },
      }),
    )
    t.equal(
      (await ask('sequence', 'remove', 'till', '--before', '2020')).code,
      exitCodes.refused,
      'it has no periods',
    )
    t.equal((await ask('sequence', 'remove', 'till', '--company', 'other')).code, exitCodes.refused)
    const remove = ['sequence', 'remove', 'till', '--company', 'order-*']
    t.match(await askJson(...remove, '--records', file('tills'), '--yes'), { counters: 1, isRemoved: true })
    t.match(
      (await ask('sequence', 'get', 'till', '--company', 'order-1')).stderr,
      `tranca sequence remove till --reuse --company ${shellWord('order-*')} --branch ${shellWord('*')} -n shop`,
    )
    t.match(await askJson(...remove, '--branch', '*', '--reuse', '--yes'), { isReused: true })
  },
)

await t.test('the documents of closed periods and removed sequences are no differences', async (t) => {
  await askJson('sequence', 'remove', '*', '--before', '2020', '--records', file('2019'), '--yes')
  t.match((await ask('sequence', 'get', 'nf', '--period', '2019')).stderr, /Period 2019 of 'nf' is closed/)
  writeFileSync(file('list'), 'sequence|period|number\nnf|2019|0001\nnf|2020|0001\nitem-7||0001\n(3 rows)\n')
  t.match(await askJson('sequence', 'reconcile', 'nf', file('list')), { isClean: true, closed: 1 })
  t.match(await askJson('sequence', 'reconcile', file('list'), '--settle', '--yes'), {
    isSettled: true,
    namespaces: [{ notes: [{ code: 'removed', count: 2 }] }],
  })
})

await t.test('a tenant goes when its programs have ended', async (t) => {
  const remove = ['namespace', 'remove', 'shop', '--records', file('shop'), '--yes']
  t.match(await withSession(shop, () => ask(...remove)), {
    code: exitCodes.refused,
    stderr: /in use: erp has session/,
  })
  t.match(await ask(...remove), { code: 0, stderr: /Counters removed: 1\./ })
  t.match(
    (await ask('sequence', 'remove', '*', '--reuse', '--yes')).stderr,
    /begin at their start[\s\S]*tranca_numbers/,
  )
})

await t.test(
  'a member confirms the records, and tells a changed file from one that is too old',
  async (t) => {
    await cluster.close()
    const audit = (name: string) => ask('audit', join(state, 'cluster', 'n1'), '--report', file(name))
    t.match(await audit('items.2'), { code: 0, stderr: /removed item-\* at .* Not changed since/ })
    appendFileSync(file('items.2'), '\n')
    t.match(await audit('items.2'), { code: exitCodes.refused, stderr: /The file was changed/ })
    writeFileSync(
      file('old'),
      JSON.stringify({ report: 'tranca numbers 1', at: '2020-01-01T00:00:00.000Z' }, undefined, 2),
    )
    t.match(await audit('old'), { code: exitCodes.refused, stderr: /older than the oldest digest/ })
  },
)
