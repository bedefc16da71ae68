import { limits } from '@tranca/protocol'
import t from 'tap'
import { Holdings } from '../src/holding/holdings.ts'
import type { ResultOf } from '../src/operations.ts'
import { systemClock } from '../src/runtime/clock.ts'

t.test('after a resume, a lock with more names than one request takes is checked whole', async (t) => {
  const sizes: number[] = []
  const holdings = new Holdings({
    clock: systemClock,
    signal: new AbortController().signal,

    isGuaranteed: () => true,
    ask: async (held) => {
      sizes.push(held.length)
      const lost = held.flatMap(({ name }, at) => (name === 'item 1099' || name === 'later' ? [at] : []))
      return { lost } as Partial<ResultOf<'session.get'>> as ResultOf<'session.get'>
    },
  })
  const keys = Array.from({ length: 1_100 }, (_, at) => `item ${at}`)
  const all = [keys, ['later']].map((names) => holdings.add({ kind: 'lock', owner: 'ana', keys: names }))
  const losses = all.map(({ signal }) => new Promise((resolve) => signal.addEventListener('abort', resolve)))
  holdings.resumed()
  await Promise.all(losses)
  t.strictSame(sizes, [limits.heldAskedMax, limits.heldAskedMax, 100, 1])
})

t.test('of an owner’s licenses, only the one that the event names is lost', async (t) => {
  const { signal } = new AbortController()
  const holdings = new Holdings({ clock: systemClock, signal, isGuaranteed: () => true })
  const all = [1, 2].map((grant) => holdings.add({ kind: 'license', owner: 'ana', keys: [grant] }))
  const held = () => all.map(({ isHeld }) => isHeld)
  holdings.revoked({ owner: 'ana', reason: 'forced', grant: 2 })
  t.strictSame(held(), [true, false])
})
