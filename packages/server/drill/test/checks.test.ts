import t from 'tap'
import { type Answer, Checks } from '../src/checks.ts'
import { NumberSet } from '../src/number-set.ts'
import { numberText, SCOPE } from '../src/tasks.ts'

/**
 * Returns a `Checks` object, which detects lost and duplicate answers, and helper functions that feed it simulated
 * requests of two sessions. A helper such as `draw` returns a function with which the test delivers the answer later.
 */
function scene() {
  const checks = new Checks(() => 0)
  const [ana, bia] = [{ remainingMs: 1 }, { remainingMs: 1 }]
  const counter = { owner: 'u', name: 's', scope: SCOPE }
  const draw = () => {
    const check = checks.sent(ana, { op: 'sequence.next', ...counter })
    return (number: number) => check({ result: { first: numberText(number) } })
  }
  const reserve = (number: number) =>
    checks.sent(ana, { op: 'sequence.reserve', ...counter })({ result: { value: numberText(number) } })
  const confirm = (number: number) =>
    checks.sent(ana, { op: 'sequence.confirm', ...counter, value: numberText(number) })
  const lock = (holder: typeof ana, name: string, token: number) =>
    checks.sent(holder, { op: 'lock.acquire', owner: 'u', locks: [{ name }] })({ result: { token } })
  const release = (name: string, token: number) =>
    checks.sent(ana, { op: 'lock.release', owner: 'u', names: [name], token })
  const found = () => checks.findings.map(({ kind, thing, value }) => `${kind} ${thing} ${Number(value)}`)
  return { checks, ana, bia, draw, reserve, confirm, lock, release, found }
}
const DONE: Answer = { result: {} }

await t.test('answers in another order, and requests without an answer, are correct', async (t) => {
  const { checks, ana, bia, draw, reserve, confirm, lock, release, found } = scene()
  const [first, second] = [draw(), draw(), draw()]
  second(2)
  first(1)
  draw()(4)
  reserve(5)
  confirm(5)
  reserve(5)
  confirm(5)(DONE)
  lock(ana, 'a', 1)
  release('a', 1)
  lock(bia, 'a', 2)
  bia.remainingMs = 0
  lock(ana, 'a', 3)
  checks.sessionEnded(ana, false)
  checks.counterIsAt('s', 5)
  t.strictSame(found(), [])
})

await t.test('a fast counter that goes back has lost its numbers, and each counts once', async (t) => {
  const { checks, draw, found } = scene()
  for (const number of [1, 2, 3, 2]) draw()(number)
  checks.counterIsAt('s', 2)
  t.strictSame(found(), ['lost number 2', 'lost number 3', 'twice number 2'])
})

await t.test('gapless numbers that come again, or that the cluster has forgotten, are found', async (t) => {
  const { checks, reserve, confirm, found } = scene()
  for (const number of [1, 2, 3, 4]) confirm(number)(DONE)
  reserve(1)
  confirm(2)(DONE)
  checks.isReserved('s', 3)
  checks.counterIsAt('s', 3)
  confirm(5)({ refusal: 'notReserved' })
  const lost = ['lost number 3', 'lost number 4', 'lost number 5']
  t.strictSame(found(), ['lost number 1', 'twice number 1', 'twice number 2', ...lost])
})

await t.test('doubled and forgotten locks and tokens are found', async (t) => {
  const { checks, ana, bia, lock, release, found } = scene()
  lock(ana, 'a', 5)
  lock(bia, 'a', 6)
  lock(ana, 'b', 6)
  lock(ana, 'c', 2)
  release('c', 2)({ refusal: 'notHeld' })
  checks.sessionEnded(bia, true)
  t.strictSame(found(), ['twice lock 6', 'twice token 6', 'lost token 6', 'lost lock 2', 'lost lock 6'])
})

await t.test('a doubled and a forgotten license are found', async (t) => {
  const { checks, ana, found } = scene()
  const checkout = () =>
    checks.sent(ana, { op: 'license.checkout', owner: 'u' })({ result: { grant: 7, product: 1 } })
  checkout()
  checks.sent(ana, { op: 'license.checkin', owner: 'u', grant: 7 })({ refusal: 'unknownGrant' })
  checkout()
  t.strictSame(found(), ['lost license 7', 'twice license 7'])
})

await t.test('numbers without holes need one range, in whatever order they come', async (t) => {
  const set = new NumberSet()
  for (const number of [5, 1, 3, 9, 2, 8]) set.add(number)
  t.strictSame([set.rangeCount, [...set.above(2)], set.has(4), set.add(3)], [3, [3, 5, 8, 9], false, false])
  for (const number of [4, 7, 6]) set.add(number)
  t.strictSame([set.rangeCount, set.highest], [1, 9])
})
