// Finds the packages of a checkout. TypeScript programs use package-folders.ts of the package `tool`, which must be built first.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/**
 * Returns the folders of all packages, as paths from the root. `workspaces` in the checkout's package.json says where they are.
 *
 * @param {string} root the root of this repository, or of a checkout of a release
 * @returns {string[]}
 */
export function packageFolders(root) {
  /** @type {{ workspaces: string[] }} */
  const { workspaces } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  return workspaces
    .flatMap((pattern) =>
      pattern.endsWith('/*')
        ? readdirSync(join(root, dirname(pattern))).map((name) => `${dirname(pattern)}/${name}`)
        : [pattern],
    )
    .filter((folder) => existsSync(join(root, folder, 'package.json')))
}

/**
 * Returns the absolute path of a file or folder in a package, or undefined if the checkout has no such package.
 *
 * @param {string} root the root of this repository, or of a checkout of a release
 * @param {string} path a path that begins with the name of a package's folder, such as `ledger/dist/test`
 * @returns {string | undefined}
 */
export function findInPackage(root, path) {
  const [name, ...rest] = path.split('/')
  const folder = packageFolders(root).find((each) => basename(each) === name)
  return folder && join(root, folder, ...rest)
}

/**
 * Returns the absolute path of a file or folder in a package, as `findInPackage` does, and throws if there is no such package.
 *
 * @param {string} root
 * @param {string} path
 * @returns {string}
 */
export function inPackage(root, path) {
  const found = findInPackage(root, path)
  if (found === undefined) throw new Error(`${path}: expected a path that begins with a package of ${root}`)
  return found
}
