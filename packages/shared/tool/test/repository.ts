// The files of this repository, for the tests that keep its rules.

import { existsSync, readdirSync } from 'node:fs'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packageFolders as foldersByName } from '../src/package-folders.ts'

export const home = fileURLToPath(new URL('../../../../../', import.meta.url))

export function packageFolders(): string[] {
  return [...foldersByName(home).values()]
}

/** The TypeScript files in all `test` folders, as paths from the root. */
export function sourcesOfTests(): string[] {
  return packageFolders()
    .filter((folder) => existsSync(join(home, folder, 'test')))
    .flatMap((folder) =>
      readdirSync(join(home, folder, 'test'), { recursive: true, encoding: 'utf8' })
        .filter((entry) => /\.tsx?$/.test(entry))
        .map((entry) => `${folder}/test/${entry.replaceAll(sep, '/')}`),
    )
}
