import t from 'tap'
import { RecentMedian } from '../src/replica/recent-median.ts'

function after(samples: readonly number[]) {
  const median = new RecentMedian()
  for (const ms of samples) median.add(ms)
  return median.ms
}

t.test('one slow write does not make a disk slow, and a disk that stays slow is seen', async (t) => {
  const many = (ms: number, count: number) => Array.from({ length: count }, () => ms)
  t.equal(after([]), undefined)
  t.equal(after([900, 2]), 2)
  t.equal(after([...many(2, 40), 5_000]), 2)
  t.equal(after([...many(2, 40), ...many(150, 8)]), 150)
  t.equal(after([...many(150, 40), ...many(2, 8)]), 2)
})
