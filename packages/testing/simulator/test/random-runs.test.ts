// Needs: time
// Whole runs of the simulator, for `npm run hunt`. A seed that finds a bug goes into found-seeds.test.ts.
import { readdirSync } from 'node:fs'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import { runSeed } from '../src/index.ts'

t.setTimeout(800_000)

t.test('some seeds pass, whatever ran before them', async (t) => {
  const openFiles = () => (process.platform === 'linux' ? readdirSync('/proc/self/fd').length : 0)
  const before = openFiles()
  for (const seed of testSeeds(40)) {
    const { failure, actions } = await runSeed({ seed })
    t.equal(failure, undefined, `npm run simulate -- --seed ${seed}`)
    t.ok(actions > 0, `clients got something done in seed ${seed}`)
  }
  t.ok(openFiles() < before + 10, 'no run leaves files open: thousands follow each other in one process')
})
