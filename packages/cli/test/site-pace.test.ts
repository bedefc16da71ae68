import t from 'tap'
import { Pace } from '../src/site/pace.ts'

const { signal } = new AbortController()

/** The time before each look. It passes only in `sleep`, and not if that is interrupted. */
async function waits(looks: readonly { isShort: boolean; hasFetched?: boolean }[]): Promise<number[]> {
  let sleptMs = 0
  const pace = new Pace(async (ms, until) => {
    if (!until.aborted) sleptMs += ms
  })
  const all: number[] = []
  for (const { isShort, hasFetched = false } of looks) {
    sleptMs = 0
    if (isShort) pace.wake()
    await pace.next(hasFetched, signal)
    all.push(sleptMs)
  }
  return all
}

await t.test('an idle site asks every 30 seconds, and one with a refused user at once', async (t) => {
  t.strictSame(
    await waits([{ isShort: false }, { isShort: false }, { isShort: true }]),
    [30_000, 30_000, 250],
  )
})

await t.test('refusals that bring no units do not keep the center busy', async (t) => {
  const inVain = Array.from({ length: 9 }, () => ({ isShort: true }))
  t.strictSame(
    await waits([...inVain, { isShort: true, hasFetched: true }]),
    [250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 250],
  )
})
