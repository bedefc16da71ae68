import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MissingToolError, output, succeeds } from './command.ts'
import type { Runtime } from './sbom.ts'

const LIBRARY = 'libatomic.so.1'
const PACKAGE = 'libatomic1'

/**
 * The Node program from nodejs.org needs the library libatomic, which a minimal server lacks. This function copies the
 * runtime's folder, and adds this machine's libatomic to the copy. A runtime that has its own libraries needs no copy.
 *
 * @param folder the folder with the Node program that scripts/node-program.mjs has fetched
 * @returns the folder to pack
 * @throws MissingToolError
 */
export function withLibatomic(folder: string): string {
  const runtime = JSON.parse(readFileSync(join(folder, 'runtime.json'), 'utf8')) as Runtime
  if (runtime.libraries.length > 0) return folder
  if (!succeeds('patchelf', ['--version']) || !succeeds('dpkg-query', ['--status', PACKAGE]))
    throw new MissingToolError(
      `needs patchelf and ${PACKAGE} of Debian or Ubuntu: scripts/system-packages.sh production`,
    )
  const copy = `${folder}-packed`
  rmSync(copy, { recursive: true, force: true })
  cpSync(folder, copy, { recursive: true })
  const program = join(copy, 'bin/node')
  const files = output('dpkg-query', ['--listfiles', PACKAGE]).split('\n')
  mkdirSync(join(copy, 'lib'))
  writeFileSync(join(copy, 'lib', LIBRARY), readFileSync(files.find((file) => file.endsWith(LIBRARY))!))
  output('patchelf', ['--set-rpath', '$ORIGIN/../lib', program])
  mkdirSync(join(copy, 'licenses', PACKAGE), { recursive: true })
  writeFileSync(
    join(copy, 'licenses', PACKAGE, 'copyright'),
    readFileSync(`/usr/share/doc/${PACKAGE}/copyright`),
  )
  const [, version] = output('dpkg-query', ['--show', PACKAGE]).trim().split('\t')
  const libraries = [{ name: PACKAGE, version, license: 'GPL-3.0-or-later WITH GCC-exception-3.1' }]
  writeFileSync(join(copy, 'runtime.json'), JSON.stringify({ ...runtime, libraries }))
  return copy
}
