import { createHash } from 'node:crypto'
import { output } from './command.ts'

interface Bom {
  serialNumber: string
  metadata: { timestamp: string; component: Record<string, unknown> }
  components: Record<string, unknown>[]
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
}

/** What the packages consist of (CycloneDX), by npm, with the runtime. The same source gives the same text. */
export function billOfMaterials({ epoch, home, name, runtime, version, workspace }: BomOptions): string {
  const args = ['sbom', '--omit=dev', '--workspace', workspace, '--sbom-format', 'cyclonedx']
  const bom = JSON.parse(output('npm', args, home)) as Bom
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
