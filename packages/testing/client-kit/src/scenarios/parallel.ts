import { type Scenario, Unexpected } from '../stage.ts'

const count = 60

export const parallel: readonly Scenario[] = [
  {
    name: 'pipeline',
    expects: 'many requests at a time are each done once, also when the connection breaks among them',
    isParallel: true,
    async run({ cluster, open, done, numbers }) {
      await open()
      let arrived = 0
      cluster.conduct = ({ op }) =>
        op === 'sequence.next' && ++arrived % 25 === 0 ? { isDone: arrived % 2 === 0, cutAt: 9 } : undefined
      const drawn = await Promise.all(Array.from({ length: count }, () => done('sequence.next', numbers())))
      const values = new Set(drawn.map(({ first }) => Number(first)))
      const largest = Math.max(...values)
      if (values.size !== count || largest !== count) {
        throw new Unexpected(`${count} requests got ${values.size} numbers, the largest of them ${largest}`)
      }
      return `${count} requests, ${count} numbers without a gap, over ${cluster.arrived.at(-1)!.line} connections`
    },
  },
  {
    name: 'wait-beside-work',
    expects: 'a request that waits does not hold up the others',
    isParallel: true,
    async run({ cluster, open, done, lock, next }) {
      await open()
      cluster.take('a')
      const granted = done('lock.acquire', lock('a', 20_000))
      for (let at = 0; at < 5; at++) await next()
      cluster.give('a')
      await granted
      return 'five numbers were drawn while a lock was waited for'
    },
  },
]
