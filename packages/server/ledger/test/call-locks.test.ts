// Locks that belong to one call: proofs, hints, and the one timer of a cycle with a hint.
import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { type Client, granted, outcome, refused, World } from './kit.ts'

/** Sends the lock request of a block, and returns functions that follow it. A lower-case name is shared. */
function ask(world: World, client: Client, names: string, more: object = {}) {
  const locks = names
    .split(' ')
    .map((name) => ({ name: name.toUpperCase(), mode: /[a-z]/.test(name) ? 'shared' : 'exclusive' }))
  const request = {
    op: 'lock.acquire',
    owner: 'maria',
    locks,
    waitMs: -1,
    priority: 0,
    call: 'block',
    ...more,
  } as const
  const early = client.do(request as CommandRequest)
  const id = client.id
  const answer = () => early ?? world.answerOf(client, id)
  const token = () => granted(answer()).token as number
  const release = () =>
    client.do({
      op: 'lock.release',
      owner: request.owner,
      names: locks.map(({ name }) => name),
      token: token(),
    })
  return { answer, token, release, state: () => outcome(answer()) }
}

function start(limits = {}) {
  const world = new World(limits)
  const [erp, other] = [world.open('erp-1'), world.open('erp-2')]
  return {
    world,
    erp,
    call: (names: string, more?: object) => ask(world, erp, names, more),
    stranger: (names: string, more?: object) => ask(world, other, names, more),
    /** Lets time pass, with a new leader that knows only the rows. */
    pass(ms: number) {
      world.ledger.checkInvariants()
      world.failOver()
      world.pass(ms)
      world.ledger.checkInvariants()
    },
  }
}

t.test('each call of an owner is a holder of its own, and only its token releases it', async (t) => {
  const { call, erp, world, pass } = start()
  const [first, second, writer] = [call('a'), call('a'), call('A')]
  t.not(first.token(), second.token())
  t.match(refused(erp.unlock('maria', 'A')), { field: 'token' })
  pass(60_000)
  t.strictSame(
    [outcome(first.release()), outcome(first.release()), writer.state()],
    ['ok', 'notHolder', 'waits'],
  )
  const held = [first, second].map(
    ({ token }) => ({ kind: 'lock', owner: 'maria', name: 'A', id: token() }) as const,
  )
  t.strictSame(granted(world.query({ op: 'session.get', session: erp.session, held })).lost, [0])
  second.release()
  t.strictSame([writer.state(), outcome(erp.lock('maria', 'A'))], ['ok', 'held'])
  erp.do({ op: 'owner.release', owner: 'maria' })
  t.equal(outcome(erp.lock('maria', 'A')), 'ok')
  t.equal(call('A', { waitMs: 0 }).state(), 'held', "a call does not enter its owner's re-entrant lock")
})

t.test(
  'a cycle of proofs ends at once: by a pass if that is enough, and otherwise by a refusal',
  async (t) => {
    const { call, stranger } = start()
    const [a, b] = [call('A'), stranger('B')]
    const list = stranger('A C')
    t.strictSame([call('C', { proofs: [a.token()] }).state(), list.state()], ['ok', 'waits'])
    const across = stranger('A', { proofs: [b.token()] })
    const closing = call('B', { proofs: [a.token()] })
    t.strictSame(
      [closing.state(), refused(closing.answer()).hinted, across.state()],
      ['deadlock', undefined, 'waits'],
    )
  },
)

t.test('a token of another session proves nothing', async (t) => {
  const { call, stranger, pass } = start()
  const { token } = call('A')
  const list = call('A B')
  const jumper = stranger('B', { proofs: [token()], hints: [token()] })
  pass(60_000)
  t.strictSame([jumper.state(), list.state()], ['waits', 'waits'])
})

t.test('a hint never grants, and its cycle is refused after 5 s', async (t) => {
  const { call, pass } = start()
  const outer = call('A')
  const hints = [outer.token()]
  t.equal(refused(call('A', { hints, waitMs: 0 }).answer()).hinted, true)
  const [inner, hurried] = [call('A', { hints }), call('A', { hints, waitMs: 1_000 })]
  pass(4_999)
  t.strictSame([inner.state(), hurried.state(), refused(hurried.answer()).hinted], ['waits', 'timeout', true])
  pass(1)
  t.strictSame([inner.state(), refused(inner.answer()).hinted], ['deadlock', true])
})

t.test(
  'a wrong hint costs nothing if the holder ends in time, however long the request then waits',
  async (t) => {
    const { call, stranger, pass } = start()
    const outer = call('A')
    const [next, job] = [stranger('A'), call('A', { hints: [outer.token()] })]
    pass(4_000)
    outer.release()
    pass(60_000)
    t.strictSame([next.state(), job.state()], ['ok', 'waits'])
  },
)

t.test('of a request with a proof and one with a hint, the one with the hint is refused', async (t) => {
  const { call, stranger, pass } = start()
  const [stock, order] = [call('S'), stranger('O')]
  const job = call('O', { hints: [stock.token()] })
  pass(3_000)
  const correct = stranger('S', { proofs: [order.token()] })
  pass(4_999)
  t.strictSame([job.state(), correct.state()], ['waits', 'waits'], 'the 5 s begin when the cycle is complete')
  pass(1)
  t.strictSame([job.state(), correct.state()], ['deadlock', 'waits'])
})

t.test(
  'readers that each start the next pass a writer once at once, three times late, and then no more',
  async (t) => {
    const { call, stranger, pass } = start()
    let reader = call('p')
    const writer = stranger('P')
    const states: string[] = []
    for (let turn = 0; turn < 5; turn++) {
      const next = call('p', { hints: [reader.token()] })
      const first = next.state()
      pass(5_000)
      states.push(`${first}, ${next.state()}`)
      reader.release()
      reader = next
    }
    t.strictSame(states, ['ok, ok', 'waits, ok', 'waits, ok', 'waits, ok', 'waits, deadlock'])
    t.equal(writer.state(), 'ok')
  },
)

for (const field of ['proofs', 'hints']) {
  t.test(
    `a request with ${field} passes only those that wait for its lock, and no older writer`,
    async (t) => {
      const { call, stranger, pass } = start()
      const [reader, writer, order] = [call('p'), stranger('P'), call('O')]
      const companions = [stranger('O P'), stranger('O P')]
      const nested = call('p', { [field]: [order.token()] })
      pass(60_000)
      t.equal(nested.state(), 'waits')
      reader.release()
      t.equal(writer.state(), 'ok')
      writer.release()
      t.strictSame(
        [nested, ...companions].map(({ state }) => state()),
        ['ok', 'waits', 'waits'],
      )
    },
  )
}

t.test('a request inside many locks passes at each depth', async (t) => {
  const { call, stranger, pass } = start()
  const names = [...'ABCDEFGHIJ']
  const hints = [call('A').token()]
  for (const [at, name] of names.slice(1).entries()) {
    stranger(`${names[at]} ${name}`)
    const inner = call(name, { hints: [...hints] })
    pass(5_000)
    hints.push(inner.token())
  }
  t.equal(hints.length, names.length)
})

t.test("an owner's handle is a hint, even if it is granted later, and its block is none", async (t) => {
  const { call, stranger, pass } = start()
  const holder = stranger('A')
  const handle = { call: 'handle', hints: [] }
  const [first, second, free] = [call('A', handle), call('A', handle), call('A', { call: 'handle' })]
  const [block, doubleClick] = [call('B', { hints: [] }), call('B', { hints: [] })]
  pass(60_000)
  holder.release()
  pass(4_999)
  t.strictSame([first.state(), second.state()], ['ok', 'waits'])
  pass(1)
  t.strictSame(
    [second, free, block, doubleClick].map(({ state }) => state()),
    ['deadlock', 'waits', 'ok', 'waits'],
  )
})

t.test("a cycle through an owner's block and its wait for permits ends", async (t) => {
  const { world, erp, call, pass } = start()
  call('A')
  erp.permits('joao', 'printer', 1, 0, 1)
  const lock = call('A', { owner: 'joao' })
  erp.permits('maria', 'printer', 1, -1)
  const id = erp.id
  pass(5_000)
  t.strictSame([outcome(world.answerOf(erp, id)), lock.state()], ['deadlock', 'waits'])
})

t.test('at the limit of steps, a request inside a lock passes after 5 s', async (t) => {
  const { call, stranger, pass } = start({ deadlockStepsMax: 8 })
  const outer = call('A')
  stranger('A Z0')
  for (let at = 0; at < 20; at++) stranger(`Z${at} Z${at + 1}`)
  const inner = call('Z20', { hints: [outer.token()] })
  pass(4_999)
  t.equal(inner.state(), 'waits')
  pass(1)
  t.equal(inner.state(), 'ok')
})

t.test('requests without an owner exclude each other from level 10 on', async (t) => {
  const world = new World({}, 9)
  const erp = world.open('http')
  const twice = (name: string) =>
    [1, 2].map(() => ask(world, erp, name, { call: undefined, ownerless: true, waitMs: 0 }).state())
  t.strictSame(twice('A'), ['ok', 'ok'], 'members of level 9 apply the same log')
  world.raise()
  t.strictSame(twice('B'), ['ok', 'held'])
})
