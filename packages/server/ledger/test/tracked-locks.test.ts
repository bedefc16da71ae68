import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { LockClaim } from '../src/lock/lock.ts'
import { granted, lockOperation, outcome, World } from './kit.ts'
import { checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

/**
 * Returns the lock request that the client's re-entrant `withLock` sends for the locks `names`. `inside` names the
 * locks that the calling task already holds in enclosing `withLock` calls.
 */
function block(names: string[], inside: string[] = [], more: object = {}): CommandRequest {
  const locks = names.map((name) => ({ name, mode: 'exclusive' }))
  return { ...lockOperation('app', '', -1), locks, scoped: true, inside, ...more } as CommandRequest
}

t.test('a re-entrant lock is stuck only by the requests of its own tasks', async (t) => {
  for (const [inside, expected] of [
    [[], 'waits'],
    [['W'], 'waits'],
    [['X'], 'deadlock'],
  ] as const) {
    const world = new World()
    const [a, b] = [world.open('a'), world.open('b')]
    granted(a.do(block(['W', 'X'])))
    granted(b.do(block(['Y'])))
    a.do(block(['Y'], [...inside]))
    world.failOver()
    t.equal(outcome(b.do(block(['X'], ['Y']))), expected, `inside [${inside}]`)
  }
})

t.test('a grant to an untracked task gives the lock to the whole owner, and can close a cycle', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  granted(a.do(block(['X'])))
  granted(b.do(block(['Y'])))
  a.do(block(['Y']))
  b.do(block(['X'], ['Y']))
  t.equal(outcome(world.answerOf(b, b.id)), 'waits')
  granted(a.lock('app', 'X'))
  t.equal(outcome(world.answerOf(b, b.id)), 'deadlock')
})

t.test('a wait for a license counts for every re-entrant lock of its owner', async (t) => {
  const world = new LicenseWorld()
  world.install(keyBody([{ id: 4000, quantity: 1, consumerKey: [] }]))
  const [a, b] = [world.open('a'), world.open('b')]
  take(b, 4000, { owner: 'u' })
  granted(a.do(block(['X'])))
  checkout(a, 4000, { owner: 'app', waitMs: -1 })
  t.equal(outcome(b.lock('u', 'X', -1)), 'deadlock')
})

t.test(
  'a task overtakes a list that waits for its lock of another owner, and no other task does',
  async (t) => {
    for (const [inside, expected] of [
      [[], 'waits'],
      [['M'], 'waits'],
      [['A'], 'ok'],
    ] as const) {
      const world = new World()
      const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
      granted(a.do(block(['A'])))
      b.do(block(['A', 'B']))
      c.do(block(['B'], [...inside]))
      world.failOver()
      for (let second = 0; second < (expected === 'ok' ? 2 : 15); second++) world.pass(1_000)
      t.equal(outcome(world.answerOf(c, c.id)), expected, `inside [${inside}]`)
    }
  },
)

t.test('a task overtakes a list that has waited for 3 s for one holder of the same session', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  granted(a.do(block(['A'], [], { owner: 'ana' })))
  b.do(block(['A', 'B']))
  a.do(block(['B'], ['M']))
  world.pass(2_000)
  t.equal(outcome(world.answerOf(a, a.id)), 'waits')
  world.failOver()
  world.pass(2_000)
  t.equal(outcome(world.answerOf(a, a.id)), 'ok')
})

t.test('a cycle through unsure requests is a deadlock after 10 s, or at an earlier time limit', async (t) => {
  for (const [unsure, waitMs, endMs, expected] of [
    [true, -1, 11_000, 'deadlock'],
    [true, 60_000, 11_000, 'deadlock'],
    [true, 3_000, 3_000, 'deadlock'],
    [false, 3_000, 3_000, 'timeout'],
    [false, -1, 15_000, 'waits'],
  ] as const) {
    const world = new World()
    const [a, b] = [world.open('a'), world.open('b')]
    granted(a.do(block(['X'])))
    granted(b.do(block(['Y'])))
    a.do(block(['Y'], [], { unsure }))
    b.do(block(['X'], [], { unsure, waitMs }))
    world.pass(2_000)
    t.equal(outcome(world.answerOf(b, b.id)), 'waits')
    world.failOver()
    world.pass(endMs - 2_000)
    const ends = [a, b].map((client) => outcome(world.answerOf(client, client.id)))
    t.strictSame(ends, ['waits', expected], `unsure: ${unsure}, waitMs: ${waitMs}`)
  }
})

t.test('a request that knows its locks is never the victim of an assumed cycle', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  granted(a.do(block(['X'])))
  granted(b.do(block(['Y'])))
  a.do(block(['Y'], [], { unsure: true }))
  b.do(block(['X'], ['Y']))
  world.pass(11_000)
  t.strictSame([outcome(world.answerOf(a, a.id)), outcome(world.answerOf(b, b.id))], ['deadlock', 'waits'])
})

t.test('a nested reader stays behind a writer, and times out at its own limit', async (t) => {
  const world = new World()
  const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
  const shared = { locks: [{ name: 'B', mode: 'shared' }] }
  granted(a.do(block([], [], shared)))
  b.do(block(['B']))
  c.do(block([], ['A'], { ...shared, waitMs: 4_500 }))
  for (const ms of [2_000, 1_000, 1_499]) {
    world.pass(ms)
    world.failOver()
    t.equal(outcome(world.answerOf(c, c.id)), 'waits')
  }
  world.pass(1)
  t.equal(outcome(world.answerOf(c, c.id)), 'timeout')
})

t.test('a queue that is longer than the step limit keeps its order', async (t) => {
  const world = new World({ deadlockStepsMax: 20 })
  const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
  granted(a.do(block(['A'])))
  b.do(block(['A', 'B']))
  for (let task = 0; task < 50; task++) c.do(block(['B'], ['M'], { owner: `task ${task}` }))
  world.pass(5_000)
  t.strictSame(world.answers, [])
  a.do(block(['B'], ['A'], { owner: 'ana' }))
  world.pass(1_000)
  t.equal(outcome(world.answerOf(a, a.id)), 'ok', 'the task for which the list waits still overtakes')
})

t.test('the work of checking a queue grows only with its length', async (t) => {
  const world = new World()
  const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
  const length = 200
  granted(a.do(block(['B'])))
  granted(c.do(block(['M'])))
  b.do(block(['M']))
  for (let task = 0; task < length; task++) c.do(block(['B'], ['M'], { unsure: true }))
  const visits = t.capture(LockClaim.prototype, 'isBlockedBy', LockClaim.prototype.isBlockedBy)
  world.pass(11_000)
  const count = visits().length
  t.ok(count >= length && count <= 5 * length, `${count} visits`)
})

t.test('an assumed cycle is found behind a request that the search skips', async (t) => {
  const world = new World()
  const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
  granted(a.do(block(['X'])))
  granted(b.do(block(['Y'])))
  c.do(block(['Y']))
  a.do(block(['Y'], [], { unsure: true }))
  b.do(block(['X'], [], { unsure: true }))
  world.pass(11_000)
  t.equal(world.answers.filter(({ result }) => outcome(result) === 'deadlock').length, 1)
})
