/**
 * Packs the manual, as a static site, into one archive. scripts/site builds the site, and installs the site generator
 * from the npm registry.
 */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { npm } from './command.ts'
import type { Job } from './job.ts'
import { epochOf } from './release.ts'
import { versionOf } from './version.ts'
import { zip } from './zip.ts'

export function makeSite({ home, target, work }: Job): string[] {
  const name = `tranca-manual-${versionOf(home)}`
  npm(['run', 'site'], home)
  cpSync(join(home, '.tranca/site'), join(work, name), { recursive: true })
  writeFileSync(join(target, `${name}.zip`), zip(work, name, epochOf(home)))
  return [`${name}.zip`]
}
