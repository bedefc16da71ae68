import { getEventListeners, once } from 'node:events'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { anySignal } from '../src/runtime/any-signal.ts'

await t.test('a time-out that only the caller knew still fires after a garbage collection', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect: () => void = runInNewContext('gc')
  const other = new AbortController()
  const fired = once(anySignal([other.signal, AbortSignal.timeout(50)]).signal, 'abort')
  await new Promise((resolve) => setImmediate(resolve))
  collect()
  // A time-out does not keep a process running.
  const awake = setInterval(() => undefined, 1_000)
  await fired
  clearInterval(awake)
  t.notOk(other.signal.aborted)
})

await t.test('a signal that lives long remembers none that were made from it', async (t) => {
  const [whole, one] = [new AbortController(), new AbortController()]
  const made = [1, 2].map(() => anySignal([whole.signal, one.signal]))
  made[0]!.release()
  one.abort('enough')
  t.same(
    made.map(({ signal }) => signal.reason),
    [undefined, 'enough'],
  )
  t.same(getEventListeners(whole.signal, 'abort'), [])
  const kept = Object.getOwnPropertySymbols(whole.signal).find(
    ({ description }) => description === 'kDependantSignals',
  )
  t.notOk(kept && (whole.signal as unknown as Record<symbol, Set<unknown> | undefined>)[kept]?.size)
  t.equal(anySignal([whole.signal, one.signal]).signal.reason, 'enough', 'also one that has fired before')
})
