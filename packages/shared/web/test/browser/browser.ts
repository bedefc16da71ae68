import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'

const home = join(import.meta.dirname, '../../../../../..')
/** The headless shell has no windows and no user interface, so it needs much less of the processor. */
const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'chrome']

/** Chromium of this machine: `TRANCA_CHROMIUM`, or the first one on the path. Where there is none, Debian's is installed. */
export async function openBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: find() ?? install(), timeout: 180_000 })
}

function find(): string | undefined {
  const given = process.env.TRANCA_CHROMIUM
  if (given) return given
  const folders = (process.env.PATH ?? '').split(delimiter)
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find((file) => existsSync(file))
}

function install(): string {
  const script = join(home, 'scripts', 'system-packages.sh')
  spawnSync(script, ['browser'], { stdio: ['ignore', 'ignore', 'inherit'] })
  const found = find()
  if (found === undefined) throw new Error('there is no Chromium: install one, or name it in TRANCA_CHROMIUM')
  return found
}
