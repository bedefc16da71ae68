import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'
import { withLibatomic } from './libatomic.ts'
import { moduleFolders } from './modules.ts'
import { billOfMaterials, type Runtime } from './sbom.ts'
import { versionOf } from './version.ts'

/** The programs of one package with its own Node. */
export interface Product {
  /** Names the files of the package, and its folder below `lib`. */
  readonly name: string
  /** The workspace whose modules it has. */
  readonly workspace: string
}

/** What is packed, and for which machine. */
export interface Release extends Product {
  /** The repository. */
  readonly home: string
  readonly version: string
  /** As Node names the processor. */
  readonly arch: 'x64' | 'arm64'
  /** Folder with the runtime's program, its libraries and the licenses (scripts/node-program.mjs). */
  readonly node: string
  /** Seconds since 1970 of the newest change: all files get it, so that the same source gives the same packages. */
  readonly epoch: number
  /** CycloneDX, as JSON. */
  readonly sbom: string
}

export function findRelease(home: string, product: Product): Release {
  const version = versionOf(home)
  const node = withLibatomic(output(process.execPath, [join(home, 'scripts/node-program.mjs')], home).trim())
  const runtime = JSON.parse(readFileSync(join(node, 'runtime.json'), 'utf8')) as Runtime
  const epoch = epochOf(home)
  const modules = moduleFolders(home, `linux-${process.arch}`, product.workspace)
  return {
    ...product,
    home,
    version,
    arch: process.arch as Release['arch'],
    node,
    epoch,
    sbom: billOfMaterials({ ...product, home, version, runtime, epoch, modules }),
  }
}

export function epochOf(home: string): number {
  return Number(process.env.SOURCE_DATE_EPOCH ?? output('git', ['log', '-1', '--format=%ct'], home))
}
