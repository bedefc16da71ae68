import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Mutant } from './mutant.ts'

/**
 * The mutants of all packages, as built: `test/mutants/*.ts` of the package whose bugs they are, each with a list called
 * `mutants`.
 *
 * @param root of the repository
 */
export async function allMutants(root: string): Promise<readonly Mutant[]> {
  const found: Mutant[] = []
  for (const room of readdirSync(join(root, 'packages')).sort()) {
    const folder = join(root, 'packages', room, 'test', 'mutants')
    if (!existsSync(folder)) continue
    for (const file of readdirSync(folder).sort()) {
      const built = join(root, 'packages', room, 'dist', 'test', 'mutants', file.replace(/\.ts$/, '.js'))
      const catalog = (await import(pathToFileURL(built).href)) as { readonly mutants: readonly Mutant[] }
      found.push(...catalog.mutants)
    }
  }
  return found
}
