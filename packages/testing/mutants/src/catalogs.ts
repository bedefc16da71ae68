import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { packageFolders } from '@tranca/tool/internal/package-folders'
import type { Mutant } from './mutant.ts'

/**
 * The mutants of all packages, as built: `test/mutants/*.ts` of the package whose bugs they are, each with a list called
 * `mutants`.
 *
 * @param root of the repository
 */
export async function allMutants(root: string): Promise<readonly Mutant[]> {
  const found: Mutant[] = []
  const packages = packageFolders(root)
  for (const name of [...packages.keys()].sort()) {
    const home = join(root, packages.get(name)!)
    const folder = join(home, 'test', 'mutants')
    if (!existsSync(folder)) continue
    for (const file of readdirSync(folder).sort()) {
      const built = join(home, 'dist', 'test', 'mutants', file.replace(/\.ts$/, '.js'))
      const catalog = (await import(pathToFileURL(built).href)) as { readonly mutants: readonly Mutant[] }
      found.push(...catalog.mutants)
    }
  }
  return found
}
