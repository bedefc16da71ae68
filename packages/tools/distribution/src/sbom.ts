import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'
import type { Manifest } from './workspaces.ts'

interface Bom {
  serialNumber: string
  metadata: { timestamp: string; component: Record<string, unknown> }
  components: Record<string, unknown>[]
  dependencies: { ref: string; dependsOn: string[] }[]
}

/** The runtime, which npm does not know of, and the shared libraries that come with it. */
export interface Runtime {
  readonly version: string
  readonly libraries: readonly { readonly name: string; readonly version: string; readonly license: string }[]
}

export interface BomOptions {
  readonly home: string
  /** The name of the product, and the workspace that has its dependencies. */
  readonly name: string
  readonly workspace: string
  readonly version: string
  readonly runtime: Runtime
  readonly epoch: number
  /** The folder of each module that the package has. */
  readonly modules: readonly string[]
}

/** What the packages consist of (CycloneDX), by npm, with the runtime. The same source gives the same text. */
export function billOfMaterials(options: BomOptions): string {
  const { epoch, home, modules, name, runtime, version, workspace } = options
  // The lock file has the native modules of all systems. `--omit=dev` would also omit what both product and tests use.
  const args = ['sbom', '--package-lock-only', '--workspace', workspace, '--sbom-format', 'cyclonedx']
  const bom = JSON.parse(output('npm', args, home)) as Bom
  keepOnly(bom, modules.map(referenceOf))
  // npm names a workspace after its folder: `node` would look like Node.js to a scanner.
  for (const component of bom.components) component.name = String(component['bom-ref']).replace(/@[^@]+$/, '')
  bom.metadata.timestamp = new Date(epoch * 1000).toISOString()
  // npm names it after the folder in which it was built.
  bom.metadata.component.name = name
  bom.metadata.component.version = version
  const node = runtime.version
  bom.components.push({
    'bom-ref': `node@${node}`,
    type: 'platform',
    name: 'node',
    version: node,
    purl: `pkg:generic/node@${node}`,
    licenses: [{ license: { id: 'MIT' } }],
  })
  for (const { name, version: its, license } of runtime.libraries) {
    bom.components.push({
      'bom-ref': `${name}@${its}`,
      type: 'library',
      name,
      version: its,
      purl: `pkg:generic/${name}@${its}`,
      licenses: [{ license: { name: license } }],
    })
  }
  const hex = createHash('sha256').update(JSON.stringify(bom.components)).digest('hex')
  // The form of a name-based UUID.
  const uuid = [
    hex.slice(0, 8),
    hex.slice(8, 12),
    `8${hex.slice(13, 16)}`,
    `a${hex.slice(17, 20)}`,
    hex.slice(20, 32),
  ]
  bom.serialNumber = `urn:uuid:${uuid.join('-')}`
  return `${JSON.stringify(bom, null, 1)}\n`
}

function referenceOf(folder: string): string {
  const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
  return `${name}@${version}`
}

/** @throws Error if npm does not know one of the modules */
function keepOnly(bom: Bom, modules: readonly string[]): void {
  const known = new Set(bom.components.map((component) => component['bom-ref']))
  const unknown = modules.filter((module) => !known.has(module))
  if (unknown.length > 0) throw new Error(`${unknown.join(', ')}: expected in the bill of materials`)
  const kept = new Set<unknown>([...modules, bom.metadata.component['bom-ref']])
  bom.components = bom.components.filter((component) => kept.has(component['bom-ref']))
  bom.dependencies = bom.dependencies
    .filter(({ ref }) => kept.has(ref))
    .map(({ dependsOn, ref }) => ({ ref, dependsOn: dependsOn.filter((each) => kept.has(each)) }))
}
