// Finds the packages of a checkout. Scripts that run before the build use scripts/package-folders.mjs.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/**
 * Returns the folder of each package as a path from the root, by the folder's own name. `workspaces` in the checkout's
 * package.json says where the packages are.
 *
 * @param root the root of this repository, or of a checkout of a release
 */
export function packageFolders(root: string): ReadonlyMap<string, string> {
  const { workspaces } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    workspaces: string[]
  }
  const expand = (pattern: string): string[] =>
    pattern.endsWith('/*')
      ? readdirSync(join(root, dirname(pattern))).map((name) => `${dirname(pattern)}/${name}`)
      : [pattern]
  const folders = workspaces
    .flatMap(expand)
    .filter((folder) => existsSync(join(root, folder, 'package.json')))
  return new Map(folders.map((folder) => [basename(folder), folder]))
}
