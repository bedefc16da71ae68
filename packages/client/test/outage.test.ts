import t from 'tap'
import type { Clock } from '../src/runtime/clock.ts'
import { OutageDetector } from '../src/session/outage.ts'

await t.test('a pause of the process with an unread answer is no outage', async (t) => {
  let nowMs = 0
  let check = (): void => undefined
  const setTimer = (callback: () => void): void => {
    check = callback
  }
  const clock = { now: () => nowMs, setTimer } as unknown as Clock
  const unanswered = new Promise(() => undefined)
  const parts = { clock, patienceMs: 5_000, opened: unanswered, probe: () => unanswered }
  const outage = new OutageDetector(parts, undefined)
  let failedAtMs: number | undefined
  outage.watch(unanswered, () => {
    failedAtMs ??= nowMs
  })
  nowMs = 500
  check()
  nowMs += 10_000
  t.equal(outage.isDown, false, 'a call right after the pause is sent')
  for (; nowMs < 20_000; nowMs += 500) check()
  t.equal(failedAtMs, 15_500, 'the whole patience passes after the pause')
  nowMs += 10_000
  t.equal(outage.isDown, true, 'a known outage lasts without checks')
})
