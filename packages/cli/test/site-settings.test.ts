import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { readSettings, settingsFrom, writeSettings } from '../src/site/settings.ts'

t.test('a site keeps its own copies of its credentials', async (t) => {
  const folder = t.testdir({ home: { ca: 'A', cert: 'B', key: 'C', token: 'D' } })
  const at = (name: string): string => join(folder, 'home', name)
  const files = {
    centerCa: at('ca'),
    centerCert: at('cert'),
    centerKey: at('key'),
    centerTokenFile: at('token'),
  }
  const given = settingsFrom({ center: 'center:5555', ...files })!
  const file = join(folder, 'site.json')
  writeFileSync(file, JSON.stringify(given))
  t.strictSame(readSettings(file), given, 'the file of release 0.4.0 names the originals')
  writeSettings(given, file)
  rmSync(join(folder, 'home'), { recursive: true })
  // A second join may name the copies themselves.
  writeSettings(readSettings(file), file)
  const { ca, cert, key, tokenFile } = readSettings(file)
  t.strictSame(
    [ca, cert, key, tokenFile].map((copy) => readFileSync(copy!, 'utf8')),
    ['A', 'B', 'C', 'D'],
  )
  if (process.platform !== 'win32') t.equal(statSync(key!).mode & 0o777, 0o600)
})
