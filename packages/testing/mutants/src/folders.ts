import { existsSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'

/** The folder of each package as a path from the root, by its last part. */
export function packageFolders(root: string): ReadonlyMap<string, string> {
  return new Map(
    ['packages', 'packages/testing']
      .flatMap((parent) => readdirSync(join(root, parent)).map((name) => `${parent}/${name}`))
      .filter((folder) => existsSync(join(root, folder, 'package.json')))
      .map((folder) => [basename(folder), folder]),
  )
}
