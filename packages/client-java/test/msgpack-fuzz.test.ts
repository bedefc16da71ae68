// Needs: java
import { execFileSync, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const sources = ['src/main/java/tranca/MessagePack.java', 'test/java/tranca/MessagePackFuzz.java'].map(
  (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url)),
)
const skip = spawnSync('javac', ['-version']).status === 0 ? false : 'javac is not installed here'

t.test('MessagePack reads what it wrote, and refuses wrong bytes with one exception', { skip }, async (t) => {
  const classes = t.testdir()
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-encoding', 'UTF-8', '-d', classes, ...sources])
  const flags = ['-XX:TieredStopAtLevel=1', '-Xmx64m', '-cp', classes]
  t.equal(execFileSync('java', [...flags, 'tranca.MessagePackFuzz'], { encoding: 'utf8' }), 'ok')
})
