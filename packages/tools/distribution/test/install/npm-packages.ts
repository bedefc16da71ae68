import { deepStrictEqual } from 'node:assert/strict'
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { readWorkspaces } from '../../src/workspaces.ts'
import { type Project, shell } from './project.ts'

/** publint and attw judge a tarball. The packages are ES modules only. */
export async function lintTarball(project: Project, repository: string, tarball: string): Promise<void> {
  const bin = join(repository, 'node_modules/.bin')
  await shell(project, `'${bin}/publint' run --strict ${tarball}`)
  await shell(project, `'${bin}/attw' --profile esm-only --no-definitely-typed ${tarball}`)
}

/** The declarations of the client and of the workspaces inside it compile in a strict project. */
export async function compileAgainstClient(project: Project, repository: string): Promise<void> {
  const program = `import { connect } from '@tranca/client'
    import { roles } from '@tranca/client/contract'
    const session = await connect({ addresses: ['127.0.0.1:5555'], namespace: 'erp' })
    // @ts-expect-error The roles have their own type, which is not any.
    const role: number = roles[0]
    await session.close()`
  writeFileSync(join(project.folder, 'typed.mts'), program)
  const modules = join(repository, 'node_modules')
  const options = `--noEmit --strict --module nodenext --target es2022 --types node --typeRoots '${modules}/@types'`
  await shell(project, `'${modules}/.bin/tsc' ${options} typed.mts`)
}

/** Each installed package exports all that its workspace exports, which other tests compare with earlier releases. */
export async function compareExports(project: Project, repository: string): Promise<void> {
  const workspaces = readWorkspaces(repository)
  const installed = readdirSync(join(project.folder, 'node_modules/@tranca')).map((name) => `@tranca/${name}`)
  const expected: Record<string, string[]> = {}
  for (const { folder, manifest } of ['tranca', ...installed].map((name) => workspaces.get(name)!)) {
    for (const [path, file] of Object.entries(manifest.exports ?? {})) {
      // The others are programs, or were never packed.
      if (!file.startsWith('./dist/src/')) continue
      expected[manifest.name + path.slice(1)] = Object.keys(
        await import(pathToFileURL(join(folder, file)).href),
      )
    }
  }
  const program = `const found = {}
    for (const name of ${JSON.stringify(Object.keys(expected))}) found[name] = Object.keys(await import(name))
    console.log(JSON.stringify(found))`
  writeFileSync(join(project.folder, 'exports.mjs'), program)
  deepStrictEqual(JSON.parse(await shell(project, 'node exports.mjs')), expected)
}
