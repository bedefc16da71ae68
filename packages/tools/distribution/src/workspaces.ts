import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageFolders } from '@tranca/tool/internal/package-folders'

/** The fields of a package.json that packing reads. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly files?: readonly string[]
  readonly exports?: Readonly<Record<string, string>>
  /** The package of a release has these entries in place of `exports`. */
  readonly publishConfig?: Pick<Manifest, 'exports'>
  readonly dependencies?: Readonly<Record<string, string>>
}

export interface Workspace {
  readonly folder: string
  readonly manifest: Manifest
}

export type Workspaces = ReadonlyMap<string, Workspace>

/** The packages of the repository, by name. */
export function readWorkspaces(home: string): Workspaces {
  const workspaces = new Map<string, Workspace>()
  for (const path of packageFolders(home).values()) {
    const folder = join(home, path)
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
    workspaces.set(manifest.name, { folder, manifest })
  }
  return workspaces
}

/** These workspaces, then all that they need to run. */
export function withDependencies(workspaces: Workspaces, names: readonly string[]): Workspace[] {
  const found = new Set(names)
  for (const name of found) {
    for (const needed of Object.keys(workspaces.get(name)!.manifest.dependencies ?? {})) {
      if (workspaces.has(needed)) found.add(needed)
    }
  }
  return [...found].map((name) => workspaces.get(name)!)
}
