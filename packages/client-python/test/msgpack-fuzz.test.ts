// Needs: kit, python
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const script = fileURLToPath(new URL('../../test/msgpack_fuzz_test.py', import.meta.url))
const skip = spawnSync('python3', ['--version']).status === 0 ? false : 'python3 is not installed here'

t.test('MessagePack reads what it wrote, and refuses wrong bytes with a ValueError', { skip }, async (t) => {
  const { status, stderr } = spawnSync('python3', ['-B', script], { encoding: 'utf8' })
  t.equal(status, 0, stderr)
})
