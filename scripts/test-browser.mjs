// npm run test:browser: the pages of every package that has some, in a real browser, one package after the other. Arguments
// go to each of them. With --docs, it tests nothing, and writes the screenshots of docs/pictures anew.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { withFixtures } from './fixtures.mjs'
import { packageFolders } from './package-folders.mjs'
import { foreground, home } from './prepare.mjs'

// Without a word, tap gives a program half a minute, and a browser may need that for its start.
const env = { TAP_TIMEOUT: '1500', ...process.env }
const isPictures = process.argv[2] === '--docs'
const names = isPictures ? ['pictures.js'] : ['pages.js', 'actions.js', 'walk-through.js']
const args = isPictures ? [join(home, 'docs', 'pictures'), '--docs'] : process.argv.slice(2)
const programs = packageFolders(home).flatMap((folder) =>
  names.map((name) => join(home, folder, 'dist', 'test', 'browser', name)),
)
for (const program of programs.filter((file) => existsSync(file))) {
  const code = await withFixtures(program, (more) =>
    foreground(process.execPath, [program, ...args], { env: { ...env, ...more } }),
  )
  process.exitCode = Math.max(process.exitCode ?? 0, code)
}
