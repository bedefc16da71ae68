import t from 'tap'
import { type Part, Parts } from '../src/parts/part.ts'

t.test('parts are told and asked in the order of their list, each by the hooks that it has', (t) => {
  const reported: string[] = []
  const part = (name: string, may: boolean): Part => ({
    tick: () => void reported.push(name),
    mayStand: () => {
      reported.push(`${name}?`)
      return may
    },
  })
  const parts = new Parts([part('a', true), {}, part('b', false), part('c', true)])
  for (const one of parts.with('tick')) one.tick()
  t.strictSame(reported.splice(0), ['a', 'b', 'c'])
  t.notOk(parts.with('mayStand').every((one) => one.mayStand()))
  t.strictSame(reported, ['a?', 'b?'], 'one that says no is enough')
  t.strictSame(parts.with('event'), [])
  t.end()
})

t.test('a message goes to the part that has its kind; where there is none, it is passed over', (t) => {
  const taken: unknown[] = []
  const parts = new Parts([
    { messages: new Map([[4, () => t.fail('not its kind')]]) },
    { messages: new Map([[20, (from, bytes) => void taken.push(from, bytes.toString())]]) },
  ])
  parts.take(20, 3, Buffer.from('well'))
  t.strictSame(taken, [3, 'well'])
  parts.take(21, 3, Buffer.from('of a newer version'))
  t.strictSame(taken, [3, 'well'])
  t.end()
})
