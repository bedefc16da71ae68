/** The module for Odoo, as an archive for a folder of addons. It has the Python client inside. */
import { cpSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { Job } from './job.ts'
import { epochOf } from './release.ts'
import { sourceFiles } from './source-files.ts'
import { versionOf } from './version.ts'
import { zip } from './zip.ts'

const MODULE = 'tranca_sequence'
/** Files and folders of the repository, and their places in the module. */
const contents = {
  [`packages/client-python/odoo/${MODULE}`]: '.',
  'packages/client-python/tranca': 'client',
  'packages/server/monitor/src/static/icon.svg': 'static/description/icon.svg',
  LICENSE: 'LICENSE',
}

export function makeOdooModule({ home, target, work }: Job): string[] {
  for (const [from, to] of Object.entries(contents)) {
    for (const file of sourceFiles(home, [`/${from}`])) {
      cpSync(join(home, file), join(work, MODULE, to, relative(from, file)))
    }
  }
  const name = `tranca-odoo-${versionOf(home)}.zip`
  writeFileSync(join(target, name), zip(work, MODULE, epochOf(home)))
  return [name]
}
