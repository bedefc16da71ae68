import { createHash } from 'node:crypto'
import t from 'tap'
import { GAPLESS, granted, SCOPE, World } from './kit.ts'

t.test('a report has every number, and the cluster remembers its digest', async (t) => {
  const world = new World()
  const a = world.open('a')
  for (let count = 0; count < 6; count += 1) a.reserve('u', 'nf', { spec: GAPLESS })
  for (const value of ['000001', '000002']) a.confirm('u', 'nf', value)
  for (const value of ['000003', '000004']) a.rollBack('u', 'nf', value)
  const number = { owner: 'u', name: 'nf', scope: SCOPE }
  a.do({ op: 'sequence.gap', ...number, from: '000004', to: '000004', reason: 'form spoiled by the printer' })
  a.do({ op: 'sequence.depart', ...number, value: '000005', document: 'key-5' })
  const { report, digest } = granted(a.do({ op: 'sequence.attest', ...number })) as {
    report: string
    digest: string
  }
  t.match(JSON.parse(report), {
    sequence: 'nf',
    from: '000001',
    to: '000006',
    numbers: 6,
    confirmed: 2,
    gaps: [{ from: '000004', kind: 'declared', reason: 'form spoiled by the printer' }],
    inDoubt: [{ value: '000005', document: 'key-5', client: 'a' }],
    reserved: ['000006'],
    free: [{ from: '000003', to: '000003' }],
  })
  t.equal(digest, createHash('sha256').update(report).digest('hex'))
  world.failOver()
  t.match(world.ledger.numbers.attested(digest), { name: 'nf', wallMs: world.wallMs })
  t.equal(world.ledger.numbers.attested(digest.replace(/^./, 'x')), undefined)
})

t.test('used numbers, declared ones and a sequence without declarations', async (t) => {
  const world = new World()
  const a = world.open('a')
  const about = { owner: 'u', name: 'nf', scope: SCOPE }
  for (const value of ['000001', '000002', '000003']) {
    a.reserve('u', 'nf', { spec: GAPLESS })
    a.rollBack('u', 'nf', value)
    a.do({ op: 'sequence.gap', ...about, from: value, to: value, reason: `the printer spoiled ${value}` })
  }
  const report = () => JSON.parse(granted(a.do({ op: 'sequence.attest', ...about })).report as string)
  for (const [at, state] of [
    [1, 'filed'],
    [1, 'accepted'],
    [2, 'used'],
  ] as const)
    granted(
      a.do({
        op: 'sequence.file',
        ...about,
        gaps: [report().gaps[at].id],
        state,
        protocol: '135',
        code: '',
      }),
    )
  const { confirmed, gaps, used } = report()
  t.strictSame(
    [confirmed, gaps.map((gap: Record<string, unknown>) => gap.declaredToAuthority), used?.[0].from],
    [1, [false, true], '000003'],
  )
  granted(a.do({ op: 'sequence.configure', name: 'nf', mustFile: false }))
  world.failOver()
  const { sequences } = granted(world.query({ op: 'sequence.list', namespace: 'erp', prefix: '', limit: 9 }))
  t.equal((sequences as { mustFile?: boolean }[])[0]!.mustFile, false)
})
