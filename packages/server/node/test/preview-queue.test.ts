import t from 'tap'
import { PreviewQueue } from '../src/licenses/preview-queue.ts'

/** A clock on which each step takes a millisecond. The trace has a letter for each step, and a blank for each pause. */
function scene() {
  const seen = { trace: '', nowMs: 0, isServing: true }
  const endOfTurn = (callback: () => void): void => {
    seen.trace += ' '
    queueMicrotask(callback)
  }
  const queue = new PreviewQueue({ nowMs: () => seen.nowMs, endOfTurn }, () => seen.isServing)
  function* steps(letter: string, count: number): Generator<void, void, void> {
    for (let at = 0; at < count; at += 1) {
      if (letter === '!') throw new Error('a defect')
      seen.trace += letter
      seen.nowMs += 1
      yield
    }
  }
  const run = (letter: string, count: number) =>
    queue.finish({ steps: steps(letter, count), result: () => letter as never })
  return { seen, queue, run }
}

t.test('previews run one at a time and in slices, also after one has failed', async (t) => {
  const { seen, queue, run } = scene()
  const all = Promise.allSettled([run('a', 5), run('!', 1), run('b', 3), run('c', 1)])
  t.equal(queue.isFull, true)
  t.equal((await all)[1].status, 'rejected')
  t.equal(seen.trace, ' aa aa a  bb b c')
  t.equal(queue.isFull, false)
})

t.test('a preview ends at its time limit, and when the member stops leading', async (t) => {
  const { seen, run } = scene()
  await run('a', Number.POSITIVE_INFINITY)
  t.equal(seen.nowMs, 8_000)
  seen.isServing = false
  await run('b', 1)
  t.equal(seen.nowMs, 8_000)
})
