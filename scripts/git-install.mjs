// The root's `prepare` script. For `npm install git+...`, npm clones the repository, runs this and packs the root: so this
// builds the command line and copies it, with its modules, into dist. After `npm ci` in a checkout it does nothing.
import { realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { home, prepare } from './prepare.mjs'

const isForOtherProject = realpathSync(process.env.npm_config_local_prefix ?? home) !== home

if (isForOtherProject || process.env.npm_command === 'pack') {
  // A fresh clone is not built, whatever the caller's own checkout is.
  delete process.env.TRANCA_PREPARED
  await prepare('packages/tools/distribution')
  const { copyModules } = await import('../packages/tools/distribution/dist/src/modules.js')
  rmSync(join(home, 'dist'), { recursive: true, force: true })
  copyModules(home, join(home, 'dist'))
}
