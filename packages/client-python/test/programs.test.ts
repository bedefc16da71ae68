// Needs: kit, python
import { fileURLToPath } from 'node:url'
import { programCount, runPrograms } from '@tranca/client-kit'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'

const driver = fileURLToPath(new URL('../../test/programs.py', import.meta.url))

t.setTimeout(3_600_000)

for (const form of ['threads', 'asyncio']) {
  await t.test(`generated programs are right with ${form}`, async (t) => {
    t.equal(
      await runPrograms(`python3 -B '${driver}' ${form}`, { seed: testSeed(), runs: programCount(40) }),
      undefined,
    )
  })
}
