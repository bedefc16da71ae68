// Needs: time
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { everyOperation } from './fuzz/every-operation.ts'
import { fuzz } from './fuzz/fuzz.ts'

const seed = testSeed()

t.setTimeout(800_000)

// A moment of it; `npm run fuzz -- --target every-operation --minutes M` goes on.
t.test('whatever is sent, all members live, others are served, and the audit agrees', async (t) => {
  const result = await fuzz(everyOperation, { seed, more: (runs) => runs < everyOperation.testRuns })
  t.comment(`${result.runs} scripts, TRANCA_SEED=${seed}`)
  t.same(
    result.crashes.map(({ origin, text, bytes }) => `${origin}: ${text} ${bytes.toString('hex')}`),
    [],
  )
  t.ok(result.runs > everyOperation.testRuns)
})
