import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { granted, lockOperation, outcome, World } from './kit.ts'
import { checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

/** Returns the request of a re-entrant `withLock` whose task holds the locks `inside`. */
function block(names: string[], inside: string[] = [], more: object = {}): CommandRequest {
  const locks = names.map((name) => ({ name, mode: 'exclusive' }))
  return { ...lockOperation('app', '', -1), locks, scoped: true, inside, ...more } as CommandRequest
}

t.test('a re-entrant lock is stuck only by the requests of its own tasks, from level 9 on', async (t) => {
  for (const [level, inside, expected] of [
    [8, [], 'deadlock'],
    [9, [], 'waits'],
    [9, ['W'], 'waits'],
    [9, ['X'], 'deadlock'],
  ] as const) {
    const world = new World({}, level)
    const [a, b] = [world.open('a'), world.open('b')]
    granted(a.do(block(['W', 'X'])))
    granted(b.do(block(['Y'])))
    a.do(block(['Y'], [...inside]))
    t.equal(/inside|scoped|laterMs/.test(JSON.stringify(world.rows())), level === 9)
    world.failOver()
    t.equal(outcome(b.do(block(['X'], ['Y']))), expected, `level ${level}, inside [${inside}]`)
  }
})

t.test('a grant to an untracked task gives the lock to the whole owner, and can close a cycle', async (t) => {
  const world = new World({}, 9)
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

t.test('only a task that holds a lock overtakes the queue of an idle lock', async (t) => {
  for (const [level, inside, expected] of [
    [8, ['M'], 'waits'],
    [9, [], 'waits'],
    [9, ['M'], 'ok'],
  ] as const) {
    const world = new World({}, level)
    const [a, b, c] = [world.open('a'), world.open('b'), world.open('c')]
    granted(a.do(block(['A'])))
    b.do(block(['A', 'B']))
    c.do(block(['B'], [...inside]))
    world.pass(1_000)
    t.equal(outcome(world.answerOf(c, c.id)), 'waits')
    world.failOver()
    world.pass(1_000)
    t.equal(outcome(world.answerOf(c, c.id)), expected)
  }
})

t.test('a nested reader stays behind a writer, and times out at its own limit', async (t) => {
  const world = new World({}, 9)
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
