import type { Admin } from '@tranca/client'
import t from 'tap'
import { Reading } from '../src/server/reading.ts'

const admin = {} as Admin

/** Reads that take so long, one after the other; people look every 100 ms. Answers when each one began. */
async function beginnings(durationsMs: readonly number[]): Promise<readonly number[]> {
  let now = 0
  const began: number[] = []
  const read = async () => {
    began.push(now)
    now += durationsMs[began.length - 1] ?? 0
  }
  const reading = new Reading(read, { nowMs: () => now })
  while (began.length < durationsMs.length) {
    await reading.get(admin)
    now += 100
  }
  return began
}

await t.test('after an outage the pages are fresh again at once', async (t) => {
  const [, , waited = 0, next = 0] = await beginnings([20, 20, 8_000, 20])
  t.ok(next - waited - 8_000 <= 1_200, `${next - waited - 8_000} ms after the leader came back`)
})

await t.test('what is slow each time leaves the cluster in peace most of the time', async (t) => {
  const [, , second = 0, third = 0] = await beginnings([500, 500, 500, 500])
  t.ok(third - second >= 5_000, `${third - second} ms`)
})

await t.test(
  'who has changed something sees it at once, also while an earlier reading is on its way',
  async (t) => {
    let value = 'before'
    let release = () => {}
    let isSlow = false
    const reading = new Reading(async () => {
      const seen = value
      if (isSlow) await new Promise<void>((resolve) => (release = resolve))
      return seen
    })
    const look = async () => (await reading.get(admin)).value
    t.equal(await look(), 'before')
    value = 'after'
    t.equal(await look(), 'before', 'it was read this second')
    reading.changed()
    isSlow = true
    const early = look()
    value = 'later'
    reading.changed()
    isSlow = false
    t.equal(await look(), 'later')
    release()
    t.equal(await early, 'after')
    t.equal(await look(), 'later', 'the earlier one changes nothing any more')
  },
)

t.test('a reading that could not be renewed for long says so', async (t) => {
  let nowMs = 0
  const reading = new Reading(async () => (nowMs === 0 ? 7 : Promise.reject(new Error('no answer'))), {
    nowMs: () => nowMs,
  })
  const outdated = []
  for (nowMs of [0, 5_000, 20_000]) outdated.push((await reading.get(undefined as never)).isOutdated)
  t.strictSame(outdated, [undefined, undefined, true])
})
