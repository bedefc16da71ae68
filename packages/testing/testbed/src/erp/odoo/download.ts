import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DrillError } from '../../errors.ts'
import { execute } from '../rig/execute.ts'

const PACKAGE = 'odoo-19'
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg'

/** Unpacks Odoo from Debian's suite sid into `cache`, once, and returns its root. The system's apt sources stay as they are. */
export async function downloadOdoo(cache: string, signal: AbortSignal): Promise<string> {
  const root = join(cache, PACKAGE)
  if (existsSync(root)) return root
  mkdirSync(cache, { recursive: true })
  const cwd = mkdtempSync(`${root}.`)
  const run = (...command: string[]) => execute(command, { cwd, signal })
  try {
    const sources = await run('apt-get', 'indextargets', '--no-release-info', '--format', '$(REPO_URI)')
    const mirror = sources.split('\n').find((uri) => uri.endsWith('/debian/'))
    if (mirror === undefined)
      throw new DrillError('CANNOT', "Odoo comes from Debian, and apt's sources have no mirror of it")
    writeFileSync(join(cwd, 'sid.list'), `deb [signed-by=${KEYRING}] ${mirror} sid main\n`)
    for (const folder of ['lists/partial', 'cache', 'none']) mkdirSync(join(cwd, folder), { recursive: true })
    const places = {
      'Etc::SourceList': 'sid.list',
      'Etc::SourceParts': 'none',
      'State::Lists': 'lists',
      Cache: 'cache',
    }
    const options = Object.entries(places).flatMap(([name, path]) => [
      '-o',
      `Dir::${name}=${join(cwd, path)}`,
    ])
    await run('apt-get', ...options, '-o', 'Acquire::Languages=none', 'update')
    await run('apt-get', ...options, 'download', PACKAGE)
    const archive = readdirSync(cwd).find((file) => file.endsWith('.deb'))!
    // Odoo's own translations are most of its size.
    const unpack = 'mkdir root && dpkg-deb --fsys-tarfile "$0" | tar -x -C root --exclude="*.po"'
    await run('bash', '-o', 'pipefail', '-c', unpack, archive)
    renameSync(join(cwd, 'root'), root)
    return root
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}
