import {
  chmodSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { V8_POOL_OPTION } from '@tranca/tool/internal/garbage-collector'
import { output } from './command.ts'
import { writeManual } from './manual.ts'
import { copyModules } from './modules.ts'
import type { Release } from './release.ts'

const files = join(import.meta.dirname, '../../files')

/** Writes everything that a server gets, as it lies below /usr: programs, units, manual, documentation. */
export async function makeImage(usr: string, release: Release): Promise<void> {
  const { version } = release
  writePrograms(usr, release, { tranca: 'tranca/bin/tranca.js' })

  for (const name of readdirSync(join(files, 'systemd'))) {
    put(join(usr, 'lib/systemd/system', name), readFileSync(join(files, 'systemd', name)))
  }
  put(join(usr, 'lib/udev/rules.d/70-tranca.rules'), readFileSync(join(files, '70-tranca.rules')))
  await writeManual(join(usr, 'share/man'), version)
  const completions = [
    ['bash', 'bash-completion/completions/tranca'],
    ['zsh', 'zsh/vendor-completions/_tranca'],
    ['fish', 'fish/vendor_completions.d/tranca.fish'],
  ] as const
  // The first of these runs also writes the code cache, which an installed member could not.
  for (const [shell, place] of completions) {
    put(join(usr, 'share', place), output(join(usr, 'bin/tranca'), ['completion', shell]))
  }
  writeDocumentation(join(usr, 'share/doc/tranca'), release, ['prometheus'])
}

/**
 * Writes Node and the modules into `lib/NAME`, and a launcher for each command into `bin`.
 *
 * @param commands the script of each command, below node_modules
 */
export function writePrograms(usr: string, release: Release, commands: Record<string, string>): void {
  const { home, name, node, workspace } = release
  const lib = join(usr, 'lib', name)
  copyModules(home, lib, `linux-${release.arch}`, workspace)
  // Nothing in there is started by its name.
  output('chmod', ['-R', 'u=rwX,go=rX,a-x+X', lib])
  put(join(lib, 'bin/node'), readFileSync(join(node, 'bin/node')), 0o755)
  // The program finds its libraries, if it has any, in ../lib.
  if (existsSync(join(node, 'lib'))) cpSync(join(node, 'lib'), join(lib, 'lib'), { recursive: true })
  // Symbols for debuggers only: an eighth of the program.
  const natives = output('find', [lib, '-name', '*.node', '-o', '-name', '*.so.*']).trim().split('\n')
  output('strip', ['--strip-unneeded', join(lib, 'bin/node'), ...natives])
  for (const [command, script] of Object.entries(commands)) {
    put(join(usr, 'bin', command), launcher(name, script), 0o755)
  }
}

/** Finds its own place, so that the same tree works below /usr, below /opt, or unpacked anywhere. */
function launcher(name: string, script: string): string {
  return `#!/bin/sh
lib=$(dirname "$(dirname "$(readlink -f "$0")")")/lib/${name}
exec "$lib/bin/node" ${V8_POOL_OPTION} "$lib/node_modules/${script}" "$@"
`
}

/** @param examples folders of `files` that come along */
export function writeDocumentation(folder: string, release: Release, examples: readonly string[]): void {
  const { home, node, sbom } = release
  cpSync(join(home, 'docs'), join(folder, 'docs'), { recursive: true })
  for (const name of ['README.md', 'README.pt-BR.md', 'CHANGELOG.md', 'SECURITY.md'])
    copyFileSync(join(home, name), join(folder, name))
  put(join(folder, 'LICENSE.node.gz'), gzipSync(readFileSync(join(node, 'LICENSE')), { level: 9 }))
  if (existsSync(join(node, 'licenses')))
    cpSync(join(node, 'licenses'), join(folder, 'licenses'), { recursive: true })
  put(join(folder, 'sbom.cdx.json.gz'), gzipSync(sbom, { level: 9 }))
  for (const name of examples) cpSync(join(files, name), join(folder, name), { recursive: true })
  // Whatever the mask is of whoever makes the packages.
  output('chmod', ['-R', 'u=rwX,go=rX,g-s', folder])
}

export function put(path: string, content: string | Uint8Array, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  chmodSync(path, mode)
}
