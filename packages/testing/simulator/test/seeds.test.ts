// A few whole runs for `npm test`. `npm run simulate` runs as many as there is time for.
import t from 'tap'
import { runSeed } from '../src/index.ts'

t.setTimeout(800_000)

for (const seed of [1, 2, 4]) {
  await t.test(`seed ${seed} breaks no rule`, async (t) => {
    const { failure, actions } = await runSeed({ seed })
    t.equal(failure, undefined)
    t.ok(actions > 0, 'clients got answers')
  })
}
