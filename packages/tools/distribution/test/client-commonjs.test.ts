import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { output } from '../src/command.ts'

const home = join(import.meta.dirname, '../../../../..')
const client = join(home, 'packages/client')

t.test('the packed client loads with require, also where that cannot load an ES module', async (t) => {
  const folder = t.testdir({
    'package.json': readFileSync(join(client, 'package.json'), 'utf8'),
    dist: { src: t.fixture('symlink', join(client, 'dist/src')) },
  })
  output(process.execPath, [join(home, 'scripts/bundle-client.mjs'), folder])
  const { files } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { files: string[] }
  t.ok(files.includes('dist/cjs'))
  const print = (code: string, ...flags: string[]) => output(process.execPath, [...flags, '-e', code], folder)
  const alone = `const { RefusedError, isTrancaError } = require('@tranca/client')
    const error = new RefusedError('lock.acquire', 'held', {})
    console.log(error.name, isTrancaError(error, 'held'), typeof require('@tranca/client/internal'))`
  t.equal(print(alone, '--no-experimental-require-module'), 'RefusedError true object\n')
  const both = `import('@tranca/client').then(({ TrancaError }) =>
    console.log(TrancaError === require('@tranca/client').TrancaError))`
  t.equal(print(both), 'true\n')
})
