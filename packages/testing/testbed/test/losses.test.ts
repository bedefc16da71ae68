// Needs: cluster, time

import { pathToFileURL } from 'node:url'
import { testSeed } from '@tranca/tool/random'
import t, { type Test } from 'tap'
import { ownDriver } from '../src/losses/drill.ts'
import { disturbances, runLosses } from '../src/losses/run.ts'

t.setTimeout(600_000)

async function play(t: Test, nodeOptions: string, patienceMs: number) {
  const seed = testSeed()
  const lost: number[] = []
  const faults = await runLosses({
    directory: t.testdir(),
    driver: `'${process.execPath}' ${nodeOptions} '${ownDriver}'`,
    http: false,
    rounds: disturbances.length,
    signal: new AbortController().signal,
    onRound: (round) => lost.push(round.lost),
    ...{ seed, patienceMs },
  })
  return { faults, lost }
}

t.test('no holder works on without having been told', async (t) => {
  const { faults, lost } = await play(t, '', 60_000)
  t.strictSame(faults, [])
  t.equal(lost.filter((count) => count >= 24).length, disturbances.length, `lost in each round: ${lost}`)
})

t.test('a client that does not ask after a broken connection is found', async (t) => {
  const holdings = new URL('../src/holding/holdings.js', pathToFileURL(ownDriver))
  const code = `import { Holdings } from ${JSON.stringify(holdings)}; Holdings.prototype.resumed = () => {}`
  const { faults } = await play(t, `--import 'data:text/javascript;base64,${btoa(code)}'`, 2_000)
  t.match(faults.join('\n'), /is gone, and its holder works on without having been told/)
})
