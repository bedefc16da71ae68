import t from 'tap'
import { Attempts } from '../src/index.ts'
import { limits } from '../src/limits.ts'

const { attemptsAtAddressMax, attemptsOfNameMax, attemptPauseMs, attemptCountersMax } = limits
const paused = { code: 'tooManyAttempts', status: 429 }

function guess(attempts: Attempts, times: number, name: string, address: string): number[] {
  return Array.from({ length: times }, () => attempts.begin(name, address))
}

t.test('an address pauses after its last wrong password; other addresses and names do not', async (t) => {
  let nowMs = 0
  const attempts = new Attempts(() => nowMs)
  t.strictSame(guess(attempts, 4, 'ana', 'a'), [4, 3, 2, 1])
  nowMs = 60_000
  t.equal(attempts.begin('ana', 'a'), 0)
  nowMs += attemptPauseMs - 1
  t.throws(() => attempts.begin('ana', 'a'), { ...paused, detail: { remainingMs: 1 } })
  t.strictSame([attempts.begin('ana', 'b'), attempts.begin('rui', 'a')], [4, 4])
  nowMs += 1
  t.equal(attempts.begin('ana', 'a'), 4)
})

t.test('many addresses cannot guess one password together', async (t) => {
  const attempts = new Attempts(() => 0)
  for (let at = 1; at < attemptsOfNameMax; at++) attempts.begin('ana', `address-${at}`)
  t.equal(attempts.begin('ana', 'last'), 0)
  t.throws(() => attempts.begin('ana', 'another'), paused)
})

t.test('a right password resets the count, and an attempt without a verdict is taken back', async (t) => {
  const attempts = new Attempts(() => 0)
  guess(attempts, 3, 'ana', 'a')
  attempts.forget('ana', 'a')
  t.equal(attempts.begin('ana', 'a'), 2)
  attempts.succeed('ana', 'a')
  t.equal(attempts.begin('ana', 'a'), 4)
})

t.test('a flood of names neither resets a count nor keeps anybody out', async (t) => {
  const attempts = new Attempts(() => 0)
  guess(attempts, attemptsAtAddressMax, 'ana', 'a')
  guess(attempts, 2, 'rui', 'a')
  for (let at = 0; at < attemptCountersMax; at++) attempts.begin(`name-${at}`, 'a')
  t.throws(() => attempts.begin('ana', 'a'), paused)
  t.strictSame([attempts.begin('rui', 'a'), attempts.begin('eva', 'b')], [2, 4])
})
