import { counterKey, type ResultOf } from '@tranca/protocol'
import t from 'tap'
import { type Client, GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'

const DATABASE = 7
const keyOf = (name: string, namespace = 'erp') => counterKey(namespace, name, { ...SCOPE, period: '' })

/** The cluster remembers the number 000001 of `nf`. */
function open({ isSetBack = true } = {}) {
  const world = new World()
  world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
  const before = world.open('before')
  before.reserve('u', 'nf', { spec: GAPLESS })
  before.do({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope: SCOPE, value: '000001' })
  if (isSetBack) {
    const { epoch } = world.ledger.recovery.position!
    world.begin()
    world.ledger.applyDuty({ op: 'cluster.setBack', witness: 'a', members: [], aheadMs: world.wallMs, epoch })
  }
  const [app, admin] = [world.open('app'), world.open('admin')]
  const author = { owner: 'u', reason: 'after the restore' }
  return {
    world,
    app,
    admin,
    claim: (value: string, counter = keyOf('nf'), by: Client = app) =>
      granted(by.do({ op: 'sequence.checkTable', database: DATABASE, committed: [{ counter, value }] })),
    set: (value: string, name = 'nf') =>
      admin.do({ op: 'sequence.set', ...author, name, scope: SCOPE, value, spec: GAPLESS } as never),
    accept: () => admin.do({ op: 'sequence.accept', ...author, name: '' }),
    draw: (name = 'nf') => {
      const result = app.reserve('u', name, { spec: GAPLESS })
      return outcome(result) === 'ok' ? granted(result).value : outcome(result)
    },
    reported: () =>
      world.ledger.numbers
        .troubledDatabases(world.wallMs)
        .flatMap(({ committed = [] }) => committed.map(({ client, value }) => `${client} ${value}`)),
  }
}

t.test('a held counter is not released below a number that a client saw committed', async (t) => {
  const { world, claim, set, accept, draw, reported } = open()
  claim('000040')
  claim('000030', keyOf('nf'), world.open('slower'))
  world.failOver()
  t.strictSame(reported(), ['app 000040'])
  t.match(world.query({ op: 'sequence.get', namespace: 'erp', name: 'nf', scope: SCOPE }), {
    value: { last: '000001', committed: '000040' },
  })
  t.match(set('000039'), { cause: 'backwards', detail: { last: '000040', committed: '000040' } })
  t.match(accept(), { cause: 'sequenceHeld', detail: { name: 'nf', committed: '000040' } })
  t.equal(draw(), 'sequenceHeld')
  granted(set('000040'))
  world.failOver()
  t.equal(draw(), '000041')
  t.strictSame(reported(), [])
})

t.test('a counter that began in the lost time stays held in an accepted namespace', async (t) => {
  const { world, claim, set, accept, draw } = open()
  claim('000009', keyOf('later'))
  t.strictSame(world.ledger.recovery.closedNamespaces(), ['erp'])
  granted(accept())
  t.strictSame(world.ledger.recovery.closedNamespaces(), [])
  t.strictSame([draw(), draw('new'), draw('later')], ['000002', '000001', 'sequenceHeld'])
  t.equal(outcome(set('000008', 'later')), 'backwards')
  granted(set('000009', 'later'))
  t.equal(draw('later'), '000010')
})

t.test('a late client moves a released counter within the limit of jumps, and is reported', async (t) => {
  const { claim, accept, draw, reported } = open()
  granted(accept())
  claim('000040')
  t.strictSame([draw(), reported()], ['000041', ['app 000040']])
  claim('900000')
  t.strictSame([draw(), reported()], ['000042', ['app 900000']])
})

t.test('the numbers of a rehearsal on a copy do not move a counter that was once restored', async (t) => {
  const { world, claim, accept, draw, reported } = open()
  granted(accept())
  world.pass(1_000)
  world.ledger.applyDuty({ op: 'cluster.copyUsed', client: 'app', startMs: world.wallMs, index: 900 })
  claim('000040')
  claim('000009', keyOf('later'))
  t.strictSame([draw(), draw('later'), reported()], ['000002', '000001', []])
})

t.test('only a request that names a number dismisses it, and a repetition changes nothing', async (t) => {
  const { world, admin, claim, accept, reported } = open()
  const request = { op: 'sequence.acceptDatabase', database: DATABASE, reason: 'a test program' } as const
  const dismiss = (counter: string, value: string) => admin.do({ ...request, dismiss: { counter, value } })
  claim('099999')
  claim('000040', keyOf('nf'), world.open('right'))
  claim('099999', keyOf('orders'))
  for (let times = 0; times < 3; times++) granted(admin.do(request))
  t.strictSame([dismiss('nf', '099999'), dismiss('nf/01/0101', '41')].map(outcome), ['invalid', 'invalid'])
  t.strictSame(reported(), ['app 099999', 'app 099999'])
  const results = [dismiss('nf/01/0101', '99999'), dismiss(keyOf('nf'), '099999')]
  t.strictSame(
    results.map((one) => granted(one).count),
    [1, 0],
  )
  world.failOver()
  claim('099999')
  t.strictSame([reported(), outcome(accept())], [['right 000040', 'app 099999'], 'sequenceHeld'])
  const lines = world
    .rows()
    .map(([, row]) => JSON.stringify(row))
    .filter((row) => row.includes('sequence.dismissed'))
  t.match(lines, { length: 1, 0: /nf\/01\/0101.*099999/ })
})

t.test('to accept a second database does not dismiss its numbers', async (t) => {
  const { admin, app, claim, accept, reported } = open()
  granted(accept())
  for (const database of [DATABASE - 1, DATABASE]) {
    const { value, id } = granted(app.reserve('u', 'nf', { database }))
    granted(app.do({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope: SCOPE, value, id } as never))
  }
  claim('900000')
  granted(admin.do({ op: 'sequence.acceptDatabase', database: DATABASE, reason: 'a new branch' }))
  t.strictSame(reported(), ['app 900000'])
})

t.test('a confused client changes nothing', async (t) => {
  const unharmed = open({ isSetBack: false })
  unharmed.claim('000040')
  t.strictSame([unharmed.draw(), unharmed.reported()], ['000002', []], 'the cluster has lost nothing')

  const { world, claim, accept, draw, reported } = open()
  claim('000040', keyOf('nf'), world.open('stranger', { namespace: 'other' }))
  for (const value of ['40', '00004x', '000001']) claim(value)
  granted(accept())
  t.strictSame([draw(), reported()], ['000002', ['stranger 000040']], 'its word counts only in its namespace')
})

t.test('the list of doubts tells clients of a restore', async (t) => {
  const restoredMs = ({ world }: { world: World }) => {
    const read = {
      op: 'sequence.inDoubt',
      namespace: 'erp',
      prefix: '',
      limit: 1,
      database: DATABASE,
    } as const
    return (granted(world.query(read)) as unknown as ResultOf<'sequence.inDoubt'>).restoredMs
  }
  const setBack = open()
  t.equal(restoredMs(setBack), setBack.world.ledger.recovery.loss!.wallMs)
  t.equal(restoredMs(open({ isSetBack: false })), undefined)
})
