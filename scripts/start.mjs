// npm start: installs, builds what the demonstration needs, and runs it. Options: npm start -- --help
import { join } from 'node:path'
import { foreground, home, prepare } from './prepare.mjs'

await prepare('bench')
process.exitCode = await foreground(process.execPath, [
  join(home, 'bench', 'dist', 'src', 'morning.js'),
  ...process.argv.slice(2),
])
