/**
 * The references of the clients for TypeScript and Java, as pages for a browser in one archive. Python's is in its
 * docstrings, and that of .NET in the NuGet package.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { output } from './command.ts'
import { put } from './image.ts'
import type { Job } from './job.ts'
import { groupsOf } from './reference-groups.ts'
import { epochOf } from './release.ts'
import { versionOf } from './version.ts'
import { zip } from './zip.ts'

/** The part of TypeDoc's JSON output that is needed to group the exported names on the API reference's start page. */
interface TypeDocModel {
  readonly children: readonly { readonly id: number; readonly name: string }[]
}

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
  // TypeDoc runs on TypeScript 6, so it reads the declarations that the build has made, and not the sources.
  const tsconfig = join(out, '../../tsconfig.json')
  const compilerOptions = { module: 'nodenext', target: 'esnext', skipLibCheck: true, types: [] }
  put(tsconfig, JSON.stringify({ compilerOptions, files: [entry] }))
  const run = (...args: string[]) =>
    output(
      process.execPath,
      [
        join(typedoc, 'bin/typedoc'),
        '--tsconfig',
        tsconfig,
        '--name',
        '@tranca/client',
        '--readme',
        'none',
        ...args,
      ],
      project,
    )

  // TypeDoc groups names by their kind, such as class or function. To use other groups, this code has TypeDoc write its
  // JSON model, replaces the groups in that model, and then has TypeDoc render the pages from it.
  const model = join(out, '../../typedoc.json')
  run('--skipErrorChecking', '--disableSources', '--excludePrivate', '--json', model, entry)
  put(model, JSON.stringify(withGroups(JSON.parse(readFileSync(model, 'utf8')))))
  // This style sheet hides TypeDoc's list "On This Page" in a narrow window. There the list would share the sidebar
  // with the navigation menu, and the sidebar would open scrolled down to the last API names.
  const css = join(out, '../../custom.css')
  put(css, '@media (max-width: 1199px) { .tsd-page-navigation { display: none } }')
  run('--entryPointStrategy', 'merge', '--navigation.includeGroups', '--customCss', css, '--out', out, model)
}

function withGroups(model: TypeDocModel): object {
  const publicNames = model.children.map(({ name }) => name)
  const idsOf = (name: string) => model.children.filter((child) => child.name === name).map(({ id }) => id)
  const groups = groupsOf('typescript', publicNames).map(({ title, description, names }) => ({
    title,
    description: [{ kind: 'text', text: description }],
    children: names.flatMap(idsOf),
  }))
  return { ...model, groups }
}

function writeJavadoc(project: string, out: string): void {
  const overview = join(out, '../../overview.html')
  put(overview, overviewOf(join(project, 'src/main/java/tranca')))
  const look = ['-notimestamp', '-Xdoclint:none', '-encoding', 'UTF-8', '-docencoding', 'UTF-8']
  const sources = ['-overview', overview, '-sourcepath', 'src/main/java', '-subpackages', 'tranca']
  output('javadoc', [...look, ...sources, '-d', out], project)
}

/** The first page of the Javadoc: a link to each public class of the folder, sorted into the groups. */
function overviewOf(folder: string): string {
  const publicNames = readdirSync(folder)
    .filter((file) => /^public /m.test(readFileSync(join(folder, file), 'utf8')))
    .map((file) => file.replace('.java', ''))
  const sections = groupsOf('java', publicNames).map(({ title, description, names }) => {
    const items = names.map((name) => `<li>{@link tranca.${name}}</li>`)
    return `<h2>${title}</h2><p>${description}</p><ul>${items.join('')}</ul>`
  })
  return `<html><body><p>The Java client of Tranca.</p>${sections.join('')}</body></html>`
}
