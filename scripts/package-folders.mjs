import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The folders of all workspaces, as paths from the root.
 *
 * @param {string} root of this repository, or of a checkout of a release
 * @returns {string[]}
 */
export function packageFolders(root) {
  const below = (parent) =>
    existsSync(join(root, parent)) ? readdirSync(join(root, parent)).map((name) => `${parent}/${name}`) : []
  return [...below('packages'), ...below('packages/testing'), 'bench'].filter((folder) =>
    existsSync(join(root, folder, 'package.json')),
  )
}
