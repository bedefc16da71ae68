// Needs: kit, java
import { execFile } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { programCount, runPrograms } from '@tranca/client-kit'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'

const home = fileURLToPath(new URL('../../', import.meta.url))
const library = join(home, 'src/main/java/tranca')

t.setTimeout(3_600_000)

await t.test('generated programs are right', async (t) => {
  const classes = t.testdir()
  const path = [classes, join(home, 'src/main/resources'), '/usr/share/java/gson.jar'].join(':')
  const sources = [
    ...readdirSync(library).map((name) => join(library, name)),
    join(home, 'test/java/tranca/Programs.java'),
  ]
  await promisify(execFile)('javac', [
    '-J-XX:TieredStopAtLevel=1',
    '-encoding',
    'UTF-8',
    '-cp',
    path,
    '-d',
    classes,
    ...sources,
  ])
  const command = `java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '${path}' tranca.Programs`
  t.equal(await runPrograms(command, { seed: testSeed(), runs: programCount(40) }), undefined)
})
