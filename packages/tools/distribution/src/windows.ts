import { createHash } from 'node:crypto'
import { copyFileSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'
import { copyModules, moduleFolders } from './modules.ts'
import type { Release } from './release.ts'
import { billOfMaterials, type Runtime } from './sbom.ts'
import { buildServiceHost } from './windows-host.ts'
import { zip } from './zip.ts'

const files = join(import.meta.dirname, '../../files/windows')

/** With it, koffi calls the TPM Base Services. */
export const KOFFI_NATIVE = '@koromix/koffi-win32-x64'

/** Native programs that npm has in a package for each system, and installs only on it. */
const natives = ['@msgpackr-extract/msgpackr-extract-win32-x64', KOFFI_NATIVE]

/** Undefined if it can be made here; else what is missing. */
export function whyNoWindows(): string | undefined {
  try {
    output('x86_64-w64-mingw32-gcc', ['--version'])
    return undefined
  } catch {
    return 'no package for Windows: it needs a compiler (scripts/system-packages.sh windows)'
  }
}

/**
 * The archive for Windows Server: its own Node, the modules, the program that Windows starts as a service, and an installer.
 * Returns its name.
 */
export function makeWindowsPackage(
  work: string,
  target: string,
  { epoch, home, version }: Pick<Release, 'epoch' | 'home' | 'version'>,
): string {
  const name = `tranca-${version}-windows-x64`
  const folder = join(work, name)
  copyModules(home, folder, 'win32-x64')
  for (const native of natives)
    addNative(home, join(work, 'native'), native, join(folder, 'node_modules', native))
  const node = output(process.execPath, [join(home, 'scripts/node-for-windows.mjs')], home).trim()
  copyFileSync(join(node, 'node.exe'), join(folder, 'node.exe'))
  copyFileSync(join(node, 'LICENSE'), join(folder, 'LICENSE.node.txt'))
  buildServiceHost(join(folder, 'tranca-service.exe'))
  for (const file of ['install.ps1', 'tranca.cmd'])
    writeFileSync(join(folder, file), forWindows(join(files, file)))
  cpSync(join(home, 'docs'), join(folder, 'docs'), { recursive: true })
  for (const file of ['README.md', 'README.pt-BR.md', 'CHANGELOG.md', 'SECURITY.md', 'LICENSE'])
    copyFileSync(join(home, file), join(folder, file))
  mustNeedOnlyWindows(folder)
  const runtime = JSON.parse(readFileSync(join(node, 'runtime.json'), 'utf8')) as Runtime
  const product = { name: 'tranca', workspace: 'tranca', version }
  const added = natives.map((native) => join(folder, 'node_modules', native))
  const modules = [...moduleFolders(home, 'win32-x64', 'tranca'), ...added]
  const sbom = billOfMaterials({ ...product, home, epoch, runtime, modules })
  writeFileSync(join(folder, 'sbom.cdx.json'), sbom)
  writeFileSync(join(target, `${name}.zip`), zip(work, name, epoch))
  return `${name}.zip`
}

/** The libraries of the Visual C++ Redistributable, which a new Windows Server does not have. */
const REDISTRIBUTABLE = /DLL Name: ((?:vcruntime|msvcp|msvcr|concrt|vcomp)\d\S*)/i

/** @throws Error if a program in the folder imports one of them */
function mustNeedOnlyWindows(folder: string): void {
  for (const file of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(exe|dll|node)$/i.test(file)) continue
    // This also fails for a program of another system.
    const headers = output('x86_64-w64-mingw32-objdump', ['-p', '-b', 'pei-x86-64', join(folder, file)])
    const [, library] = REDISTRIBUTABLE.exec(headers) ?? []
    if (library !== undefined)
      throw new Error(`${file} imports ${library}: expected only libraries of Windows`)
  }
}

/** From the registry, with the version and the sum of package-lock.json. */
export function addNative(home: string, work: string, name: string, to: string): void {
  const { packages } = JSON.parse(readFileSync(join(home, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { version: string; integrity: string }>
  }
  const { integrity, version } = packages[`node_modules/${name}`]!
  mkdirSync(work, { recursive: true })
  const packed = output(
    'npm',
    ['pack', `${name}@${version}`, '--silent', '--pack-destination', work],
    home,
  ).trim()
  const archive = join(work, packed)
  const found = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`
  if (found !== integrity) throw new Error(`${name}@${version}: ${found}, expected ${integrity}`)
  mkdirSync(to, { recursive: true })
  output('tar', ['-xzf', archive, '--strip-components=1', '-C', to])
  rmSync(archive)
}

/** Older editors and the command prompt of Windows want both characters at the end of a line. */
function forWindows(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\n', '\r\n')
}
