import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import t from 'tap'
import { monitorSites } from '../src/server/index.ts'

t.test('the package has the folder of each page that the monitor serves', async (t) => {
  const { files } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  for (const { path, directory } of monitorSites) t.ok(files.includes(`dist/${basename(directory)}`), path)
})
