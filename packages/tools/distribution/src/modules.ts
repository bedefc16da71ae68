import { cpSync, existsSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { npm } from './command.ts'

interface Manifest {
  readonly files?: readonly string[]
}

/**
 * Copies what a workspace needs to run: its packages and those of others, without what only developers use. npm says
 * which they are.
 *
 * @param machine system and processor, as modules with native programs name them: linux-x64. Undefined keeps all
 *   native programs that npm has installed.
 */
export function copyModules(home: string, target: string, machine?: string, workspace = 'tranca'): void {
  const folders = moduleFolders(home, machine, workspace)
  // A package of this repository may have modules that no other uses: they lie under its real folder.
  const links = new Map(folders.map((folder) => [realpathSync(folder), folder]))
  for (const folder of folders) {
    const owner = [...links].find(([real]) => folder.startsWith(join(real, sep)) && !real.endsWith(home))
    const place = owner === undefined || owner[1] === folder ? folder : folder.replace(owner[0], owner[1])
    const to = join(target, relative(home, place))
    if (realpathSync(folder) === folder) copyForeign(folder, to, machine)
    else copyOwn(realpathSync(folder), to)
  }
}

/** The folders of the modules that {@link copyModules} copies. */
export function moduleFolders(home: string, machine: string | undefined, workspace: string): string[] {
  const listed = npm(['ls', '--omit=dev', '--all', '--parseable', '--workspace', workspace], home)
  return listed.split('\n').filter((folder) => {
    if (!folder.startsWith(join(home, sep))) return false
    if (machine === undefined) return true
    // koffi calls the TPM of Windows, and nothing else loads it.
    if (machine.startsWith('linux')) return !/[/\\](koffi|@koromix)([/\\]|$)/.test(relative(home, folder))
    // Native programs in packages of their own, which npm installs for the system that it runs on.
    return !/-linux-(x64|arm64)/.test(folder)
  })
}

function copyOwn(from: string, to: string): void {
  const { files = [] } = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8')) as Manifest
  for (const name of ['package.json', ...files]) {
    if (existsSync(join(from, name)))
      cpSync(join(from, name), join(to, name), { recursive: true, filter: isUsed })
  }
}

function copyForeign(from: string, to: string, machine: string | undefined): void {
  cpSync(from, to, {
    recursive: true,
    filter: (path) =>
      path === from || (isUsed(path) && isForMachine(path, machine) && !path.endsWith('.html')),
  })
  // Sources of native modules, whose programs are in `prebuilds`, and what tries the module.
  for (const name of ['deps', 'hidapi', 'binding.gyp', 'test', 'benchmarks', 'coverage']) {
    rmSync(join(to, name), { recursive: true, force: true })
  }
}

/** Neither types, nor maps of sources, nor the modules of others, which are copied by themselves. */
function isUsed(path: string): boolean {
  return !/\.(map|d\.[cm]?ts|ts|tsbuildinfo)$|[/\\]node_modules$|[/\\]\.[^/\\]+$/.test(path)
}

/** Native programs are kept for this machine only; on Linux, for glibc. */
function isForMachine(path: string, machine: string | undefined): boolean {
  if (machine === undefined) return true
  if (/musl\.node$/.test(path)) return false
  const isPrebuild = basename(dirname(path)) === 'prebuilds'
  return !isPrebuild || basename(path).endsWith(machine)
}
