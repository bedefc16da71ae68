import t from 'tap'
import { ShortLeaseGuard } from '../src/short-lease.ts'

/**
 * Returns a simulated helper process on a virtual clock, whose short lease ends at 270 ms. Each of its connections to a
 * member arrives after 2 ms, if `getsThrough` allows it.
 */
function helper(getsThrough: (address: string, nowMs: number) => boolean) {
  const timers = new Set<{ readonly atMs: number; readonly callback: () => void }>()
  const seen = { nowMs: 0, knocks: 0, endedMs: undefined as number | undefined }
  const after = (ms: number, callback: () => void) => {
    const timer = { atMs: seen.nowMs + ms, callback }
    timers.add(timer)
    return () => void timers.delete(timer)
  }
  const guard = new ShortLeaseGuard({
    nowMs: () => seen.nowMs,
    after,
    knock(address, arrived) {
      seen.knocks++
      return getsThrough(address, seen.nowMs) ? after(2, arrived) : () => undefined
    },
    ended() {
      seen.endedMs ??= seen.nowMs
    },
  })
  const runUntil = (untilMs: number): void => {
    while (seen.nowMs < untilMs) {
      seen.nowMs++
      for (const timer of timers) {
        if (timer.atMs <= seen.nowMs && timers.delete(timer)) timer.callback()
      }
    }
  }
  const renew = (untilMs: number): void => guard.renew({ untilMs, knockAt: ['b', 'c'] })
  renew(270)
  return { guard, seen, runUntil, renew }
}

await t.test('a helper whose node renews in time never knocks', async (t) => {
  const { seen, runUntil, renew } = helper(() => true)
  for (let askedMs = 105; askedMs < 2_000; askedMs += 105) {
    runUntil(askedMs + 30)
    renew(askedMs + 270)
  }
  t.strictSame([seen.knocks, seen.endedMs], [0, undefined])
})

await t.test(
  'without renewals, the short lease lasts as long as the knocks reach every member',
  async (t) => {
    const cases: [string, Parameters<typeof helper>[0], number | undefined][] = [
      ['all of them do', () => true, undefined],
      ['the first knocks get lost', (_, nowMs) => nowMs > 240, undefined],
      ['the cable is pulled', () => false, 270],
      ['one member is cut off', (address) => address === 'b', 270],
      ['it counts from the first knock, and not from the reply', (_, nowMs) => nowMs === 210, 150 + 270],
    ]
    for (const [what, getsThrough, endedMs] of cases) {
      const { guard, seen, runUntil } = helper(getsThrough)
      runUntil(700)
      t.strictSame([seen.endedMs, guard.isOver], [endedMs, endedMs !== undefined], what)
    }
  },
)

await t.test('a late renewal gives no more time than it names', async (t) => {
  const { seen, runUntil, renew } = helper(() => false)
  runUntil(260)
  renew(300)
  runUntil(700)
  t.equal(seen.endedMs, 300)
})

await t.test('a paused helper gets back its time for knocks, and never more than the pause', async (t) => {
  const cases: [string, fromMs: number, toMs: number, waitingRenewalMs: number, endedMs: number][] = [
    ['a timer that is a little late is no pause', 140, 170, 0, 270],
    ['the pause ends just before the short lease', 140, 265, 0, 265 + 120],
    ['the pause outlasts the short lease', 140, 400, 0, 400 + 120],
    ['a renewal has waited in the socket', 140, 400, 370, 400 + 120],
    ['the pause begins during the knocks', 230, 400, 0, 400 + 20],
  ]
  for (const [what, fromMs, toMs, waitingRenewalMs, endedMs] of cases) {
    for (const isConnected of [true, false]) {
      const { seen, runUntil, renew } = helper((_, nowMs) => isConnected && nowMs >= toMs)
      runUntil(fromMs)
      seen.nowMs = toMs
      renew(waitingRenewalMs)
      seen.nowMs--
      runUntil(700)
      t.equal(seen.endedMs, isConnected ? undefined : endedMs, what)
    }
  }
})
