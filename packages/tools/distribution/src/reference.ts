/**
 * The references of the clients for TypeScript and Java, as pages for a browser in one archive. Python's is in its
 * docstrings, and that of .NET in the NuGet package.
 */
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { output } from './command.ts'
import { put } from './image.ts'
import type { Job } from './job.ts'
import { epochOf } from './release.ts'
import { versionOf } from './version.ts'
import { zip } from './zip.ts'

export function makeReference({ home, target, work }: Job): string[] {
  const name = `tranca-reference-${versionOf(home)}`
  writeTypeDoc(join(home, 'packages/client'), join(work, name, 'typescript'))
  writeJavadoc(join(home, 'packages/client-java'), join(work, name, 'java'))
  writeFileSync(join(target, `${name}.zip`), zip(work, name, epochOf(home)))
  return [`${name}.zip`]
}

function writeTypeDoc(project: string, out: string): void {
  const typedoc = dirname(createRequire(import.meta.url).resolve('typedoc/package.json'))
  const entry = join(project, 'dist/src/index.d.ts')
  // TypeDoc runs on TypeScript 5, so it reads the declarations that the build has made, and not the sources.
  const tsconfig = join(out, '../../tsconfig.json')
  const compilerOptions = { module: 'nodenext', target: 'esnext', skipLibCheck: true, types: [] }
  put(tsconfig, JSON.stringify({ compilerOptions, files: [entry] }))
  const look = ['--name', '@tranca/client', '--readme', 'none', '--disableSources', '--excludePrivate']
  const args = ['--tsconfig', tsconfig, '--skipErrorChecking', ...look, '--out', out, entry]
  output(process.execPath, [join(typedoc, 'bin/typedoc'), ...args], project)
}

function writeJavadoc(project: string, out: string): void {
  const look = ['-notimestamp', '-Xdoclint:none', '-encoding', 'UTF-8', '-docencoding', 'UTF-8']
  output('javadoc', [...look, '-sourcepath', 'src/main/java', '-subpackages', 'tranca', '-d', out], project)
}
