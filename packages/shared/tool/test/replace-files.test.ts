import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { replaceFiles } from '../src/replace-files.ts'

t.test('all files are replaced or none, and no draft stays', async (t) => {
  const folder = t.testdir({ key: 'old' })
  const key = { file: join(folder, 'key'), text: 'new', mode: 0o644 }
  t.throws(() => replaceFiles([key, { ...key, file: join(folder, 'missing', 'cert') }]), { code: 'ENOENT' })
  t.strictSame([readdirSync(folder), readFileSync(key.file, 'utf8')], [['key'], 'old'])
  const mask = process.umask(0o077)
  t.teardown(() => void process.umask(mask))
  replaceFiles([key])
  t.strictSame([readdirSync(folder), readFileSync(key.file, 'utf8')], [['key'], 'new'])
  if (process.platform !== 'win32')
    t.equal(statSync(key.file).mode & 0o777, 0o644, 'the umask does not count')
})
