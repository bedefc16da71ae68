import { deepStrictEqual, ok } from 'node:assert'
import type { CommandRequest } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import type { Holder, LockMode } from '../src/contract.ts'
import { type Client, granted, lockOperation, outcome, refused, World } from './kit.ts'

const NAMES = ['A', 'B', 'C']

/** What a client keeps of a grant. */
interface Handle {
  readonly names: string[]
  readonly token: number
  mode: LockMode
}

function take(client: Client, names: string[], mode: LockMode = 'exclusive'): Handle {
  return { names, mode, token: granted(client.lock('u', names, 0, mode)).token as number }
}

function send(client: Client, op: 'lock.release' | 'lock.downgrade', handle: Handle, tellsMode = false) {
  const { names, token, mode } = handle
  return client.do({ op, owner: 'u', names, token, ...(tellsMode && { mode }) })
}

function modeOf(world: World, name: string): LockMode | undefined {
  return (granted(world.query({ op: 'lock.get', namespace: 'erp', name })).holders as Holder[])[0]?.mode
}

for (const tellsMode of [true, false]) {
  t.test(
    `each live handle holds what it says, ${tellsMode ? 'and no more' : 'also without `mode`'}`,
    async (t) => {
      const random = new Random(testSeed())
      for (let run = 0; run < 60; run += 1) {
        const world = new World()
        const client = world.open('a')
        const live: Handle[] = []
        for (let step = 0; step < 25 || live.length > 0; step += 1) {
          if (step < 25 && (live.length === 0 || random.chance(0.45))) {
            const names = Array.from({ length: random.pick([1, 2, 3]) }, () => random.pick(NAMES))
            const mode = random.pick<LockMode>(['exclusive', 'shared'])
            const parts = [{ op: 'lock.acquire', locks: names.map((name) => ({ name, mode })) }] as const
            const inBundle = () =>
              granted(client.do({ op: 'bundle', owner: 'u', parts, waitMs: 0 })).token as number
            live.push(random.chance(0.2) ? { names, mode, token: inBundle() } : take(client, names, mode))
          } else {
            const handle = random.pick(live)
            if (random.chance(0.3) && (tellsMode || handle.mode === 'exclusive')) {
              granted(send(client, 'lock.downgrade', handle, tellsMode))
              handle.mode = 'shared'
            } else {
              granted(send(client, 'lock.release', handle, tellsMode))
              live.splice(live.indexOf(handle), 1)
            }
          }
          if (random.chance(0.1)) world.failOver()
          for (const name of NAMES) {
            const modes = live.filter(({ names }) => names.includes(name)).map(({ mode }) => mode)
            const said = modes.includes('exclusive') ? 'exclusive' : modes[0]
            if (said === 'shared' && !tellsMode) ok(modeOf(world, name))
            else deepStrictEqual(modeOf(world, name), said, `run ${run}, step ${step}, ${name}`)
          }
        }
      }
      t.pass('all runs end with nothing held')
    },
  )
}

t.test('the token of an earlier hold is refused', async (t) => {
  const client = new World().open('a')
  const stale = take(client, ['A'])
  granted(client.do({ op: 'holding.forceRelease', kind: 'lock', name: 'A', reason: 'it hangs' }))
  take(client, ['A'])
  take(client, ['A', 'B'])
  t.equal(outcome(send(client, 'lock.downgrade', stale)), 'notHolder')
  t.match(refused(send(client, 'lock.release', stale)).holders, [{ token: 3, firstToken: 2, count: 2 }])
})

t.test(
  'without `mode`, the downgrade of the outer shared handle ends an upgrade only after its release',
  async (t) => {
    const world = new World()
    const [a, reader] = [world.open('a'), world.open('b')]
    const outer = take(a, ['A'], 'shared')
    const inner = take(a, ['A'])
    reader.lock('v', 'A', -1, 'shared')
    t.strictSame(granted(send(a, 'lock.downgrade', outer)), { downgraded: 0 })
    granted(send(a, 'lock.release', inner))
    t.equal(outcome(world.answerOf(reader, 1)), 'waits')
    t.strictSame(granted(send(a, 'lock.downgrade', outer)), { downgraded: 1 })
    t.equal(outcome(world.answerOf(reader, 1)), 'ok')
  },
)

const linesOf = (prefix: string, length: number) => Array.from({ length }, (_, at) => `${prefix}${at}`)

t.test(
  'a document of 2,000 lines with repeats waits, is granted, downgraded and released as a whole',
  async (t) => {
    const world = new World()
    const [a, b] = [world.open('a'), world.open('b')]
    const names = [...linesOf('item', 1_500), ...linesOf('item', 500).reverse()]
    a.lock('u', 'item7')
    t.equal(outcome(b.lock('u', names)), 'held')
    t.equal(world.ledger.counts().locks, 1, 'all or none')
    t.equal(outcome(b.lock('u', names, -1)), 'waits')
    const { id } = b
    world.failOver()
    a.unlock('u', 'item7')
    t.equal((granted(world.answerOf(b, id)).counts as number[]).join(''), '1'.repeat(2_000))
    world.failOver()
    t.strictSame(granted(b.do({ op: 'lock.downgrade', owner: 'u', names })), { downgraded: 1_500 })
    t.equal((granted(b.unlock('u', ...names)).counts as number[]).join(''), '0'.repeat(2_000))
    t.equal(world.ledger.counts().locks, 0)
    t.match(refused(b.lock('u', [...names, 'more'])), { field: 'locks', value: 2_001, expected: /2,?000/ })
  },
)

t.test('the parts of a bundle may share locks, and have one limit', async (t) => {
  const client = new World().open('a')
  const bundle = (...parts: [string[], LockMode][]) =>
    client.do({
      op: 'bundle',
      owner: 'u',
      waitMs: 0,
      parts: parts.map(([names, mode]) => ({
        op: 'lock.acquire',
        locks: names.map((name) => ({ name, mode })),
      })),
    })
  t.strictSame(granted(bundle([['A', 'A'], 'shared'], [['B', 'A'], 'exclusive'])).results, [
    { token: 1, counts: [1, 1] },
    { token: 1, counts: [1, 2] },
  ])
  t.equal(modeOf(client.world, 'A'), 'exclusive')
  t.equal(outcome(bundle([linesOf('x', 1_000), 'shared'], [linesOf('y', 1_000), 'shared'])), 'ok')
  client.world.failOver()
  t.match(refused(bundle([linesOf('x', 1_000), 'shared'], [linesOf('y', 1_001), 'shared'])), {
    field: 'parts.locks',
    value: 2_001,
  })
})

t.test('a circle of long requests is found', async (t) => {
  const world = new World()
  const clients = ['a', 'b', 'c', 'd'].map((name) => world.open(name))
  for (const [at, client] of clients.entries()) client.lock('u', linesOf(`${at}/`, 2_000))
  t.strictSame(
    clients.map((client, at) => outcome(client.lock('u', linesOf(`${(at + 1) % 4}/`, 2_000), -1))),
    ['waits', 'waits', 'waits', 'deadlock'],
  )
})

t.test('a long wait keeps no lock whose task the client follows, unless it names that lock', async (t) => {
  const ofTask = (name: string, more: object) =>
    ({ ...lockOperation('u', name, -1), ofTask: true, ...more }) as CommandRequest
  for (const [isNested, expected] of [
    [false, []],
    [true, ['deadlock']],
  ] as const) {
    const world = new World()
    const clients = [world.open('a'), world.open('b')]
    const tokens = clients.map((client, at) => {
      client.do(ofTask(`plain${at}`, {}))
      const { token } = granted(client.do(ofTask(`job${at}`, { scoped: true })))
      // An overlapping grant brings a new token.
      if (isNested) client.lock('u', [`job${at}`, `other${at}`])
      return token
    })
    const atOnce = clients.map((client, at) =>
      client.do(ofTask(`job${1 - at}`, { scoped: true, ...(isNested && { within: [tokens[at]] }) })),
    )
    world.failOver()
    world.pass(60_000)
    const ends = [...atOnce, ...world.answers.map(({ result }) => result)].map(outcome)
    t.strictSame(
      ends.filter((end) => end !== 'waits'),
      expected,
    )
  }
})

t.test('a later request shortens a lease only if its owner holds nothing', async (t) => {
  const world = new World()
  const remote = world.openRemote('gateway')
  remote.call('01', lockOperation('u', 'long'), 50_000)
  remote.call('02', lockOperation('u', 'short'), 2_000)
  world.failOver()
  world.pass(49_999)
  t.equal(modeOf(world, 'long'), 'exclusive')
  remote.call('03', { op: 'lock.release', owner: 'u', names: ['long', 'short'] })
  remote.call('04', lockOperation('u', 'short'), 2_000)
  world.pass(2_000)
  t.equal(modeOf(world, 'short'), undefined)
})
