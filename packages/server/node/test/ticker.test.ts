import t from 'tap'
import { Ticker } from '../src/duties/ticker.ts'
import type { Clock } from '../src/environment/clock.ts'
import { ticksOf } from '../src/replica/ticks.ts'
import { VirtualClock } from './virtual-clock.ts'

/** Timers of `clock` come so much later than they were asked for. */
function late(clock: VirtualClock, lateMs: number): Clock {
  return {
    nowMs: () => clock.nowMs(),
    wallMs: () => clock.wallMs(),
    after: (ms, callback) => clock.after(ms + lateMs, callback),
    endOfTurn: (callback) => clock.endOfTurn(callback),
  }
}

await t.test('late timers do not make ticks rarer', async (t) => {
  const clock = new VirtualClock()
  let ticks = 0
  const ticker = new Ticker(late(clock, 3), 10, () => ticks++)
  clock.advance(1_000)
  t.ok(ticks >= 99 && ticks <= 100, `${ticks} ticks`)
  ticker.stop()
  clock.advance(1_000)
  t.ok(ticks <= 100, 'none after the end')
})

await t.test('ticks that were missed are not made up for', async (t) => {
  const clock = new VirtualClock()
  const heldUp = { ms: 500 }
  let ticks = 0
  const ticker = new Ticker(
    {
      nowMs: () => clock.nowMs(),
      wallMs: () => clock.wallMs(),
      after(ms, callback) {
        const extraMs = heldUp.ms
        heldUp.ms = 0
        return clock.after(ms + extraMs, callback)
      },
      endOfTurn: (callback) => clock.endOfTurn(callback),
    },
    10,
    () => ticks++,
  )
  clock.advance(510)
  t.equal(ticks, 1, 'the process stood still')
  clock.advance(100)
  t.equal(ticks, 11)
  ticker.stop()
})

await t.test('ticks are parts of a heartbeat', async (t) => {
  const table = [
    [50, 500, { tickMs: 10, heartbeatTick: 5, electionTick: 50 }],
    [20, 200, { tickMs: 5, heartbeatTick: 4, electionTick: 40 }],
    [5, 25, { tickMs: 5, heartbeatTick: 1, electionTick: 5 }],
    [200, 2_000, { tickMs: 40, heartbeatTick: 5, electionTick: 50 }],
  ] as const
  for (const [heartbeatMs, electionMs, expected] of table) {
    t.strictSame(ticksOf({ heartbeatMs, electionMs }), expected, `${heartbeatMs} ms`)
  }
})

/** A follower that misses a heartbeat in its sixth tick of silence. `pausedMs` moves its time without its timers. */
function follower() {
  const clock = new VirtualClock()
  const state = { silentTicks: 0, ticks: 0, timers: 0, pausedMs: 0 }
  const own: Clock = {
    ...late(clock, 0),
    nowMs: () => clock.nowMs() + state.pausedMs,
    after: (ms, callback) =>
      clock.after(ms, () => {
        state.timers++
        callback()
      }),
  }
  const tick = (): void => {
    state.ticks++
    state.silentTicks++
  }
  const ticker = new Ticker(own, 10, tick, () => Math.max(1, 6 - state.silentTicks))
  const hear = (): void =>
    ticker.afterPassedTicks(() => {
      state.silentTicks = 0
    })
  return { clock, state, hear }
}

await t.test('a follower wakes only for heartbeats, and counts a silence on time', async (t) => {
  const { clock, state, hear } = follower()
  for (let beat = 0; beat < 20; beat++) {
    clock.advance(50)
    hear()
  }
  t.strictSame([state.ticks, state.timers], [100, 0])
  clock.advance(70)
  t.equal(state.silentTicks, 7)
  clock.advance(430)
  t.equal(state.silentTicks, 50)
})

await t.test(
  'a pause counts for one heartbeat at most, and not as silence after the next message',
  async (t) => {
    const timerFirst = follower()
    timerFirst.state.pausedMs = 5_000
    timerFirst.clock.advance(60)
    t.equal(timerFirst.state.silentTicks, 6)

    const { clock, state, hear } = follower()
    state.pausedMs = 5_000
    hear()
    clock.advance(49)
    t.strictSame([state.ticks, state.silentTicks], [5, 0])
  },
)
