/** One version for everything. lerna.json has it, and lerna writes it into the workspaces; this file does the rest. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { UsageError } from '@tranca/tool'
import { output } from './command.ts'
import { sourceFiles } from './source-files.ts'

const VERSION = /\d+\.\d+\.\d+/.source

interface VersionLocation {
  /** Patterns as in .gitignore. */
  readonly files: readonly string[]
  /** The text in front of the version. */
  readonly after: RegExp
}

/** These must have the version of lerna.json. */
const declarations: readonly VersionLocation[] = [
  { files: ['package.json'], after: /^ {2}"version": "/ },
  { files: ['pyproject.toml'], after: /^version = "|"tranca[=>]=/ },
  // The version of an Odoo module begins with the Odoo release series, such as 19.0, so that other series of Odoo do
  // not load the module. Tranca's version follows that prefix.
  { files: ['__manifest__.py'], after: /^ {4}"version": "\d+\.0\./ },
  { files: ['pom.xml'], after: /^ {2}<version>/ },
  { files: ['*.csproj'], after: /<Version>/ },
  { files: ['packages/server/node/src/version.ts'], after: /VERSION = '/ },
  { files: ['compose.yml'], after: /image: localhost\/tranca:/ },
  { files: ['inventory.example.yml'], after: /\/tranca_/ },
  // What the clients tell the cluster about themselves.
  { files: ['packages/client*/src/*', 'packages/client-python/tranca/*'], after: /["']tranca-\w+\// },
]

/** Names of the release's files in the docs. A page may also name another version on purpose. */
const mentions: VersionLocation = {
  files: ['*.md', '!/CHANGELOG.md'],
  after: /\b(?:trytond_)?[Tt]ranca[\w-]*[-_.:]|Tranca --version |tranca --version\n/,
}

export function versionOf(home: string): string {
  return (JSON.parse(readFileSync(join(home, 'lerna.json'), 'utf8')) as { version: string }).version
}

/** A line for each file that declares another version than lerna.json. */
export function strayVersions(home: string): string[] {
  const version = versionOf(home)
  return declarations.flatMap(({ files, after }) =>
    sourceFiles(home, files).flatMap((file) =>
      (readFileSync(join(home, file), 'utf8').match(versionAfter(after)) ?? [])
        .filter((found) => found !== version)
        .map((found) => `${file}: version ${found}: expected ${version}, as in lerna.json`),
    ),
  )
}

/** npm, pip, Maven, NuGet and dpkg each spell a prerelease differently, so there is none. @throws UsageError */
export function checkNewVersion(home: string, version: string): void {
  const current = versionOf(home)
  const isPlain = /^(0|[1-9]\d{0,3})(\.(0|[1-9]\d{0,3})){2}$/.test(version)
  if (isPlain && version.localeCompare(current, 'en', { numeric: true }) > 0) return
  throw new UsageError(`--new-version ${JSON.stringify(version)}: expected X.Y.Z, later than ${current}`)
}

/** Changes files only: no commit, no tag. `npm install` then brings package-lock.json up to date. */
export function setVersion(home: string, version: string): void {
  const before = versionOf(home)
  const lerna = fileURLToPath(import.meta.resolve('lerna/cli'))
  const options = [
    '--exact',
    '--force-publish',
    '--no-git-tag-version',
    '--no-push',
    '--ignore-scripts',
    '--yes',
  ]
  output(process.execPath, [lerna, 'version', version, ...options], home, {
    ...process.env,
    NX_DAEMON: 'false',
  })
  // lerna leaves out the last line break, which the formatter wants.
  edit(home, ['/lerna.json'], (text) => `${text.trimEnd()}\n`)
  for (const { files, after } of declarations) {
    edit(home, files, (text) => text.replace(versionAfter(after), version))
  }
  edit(home, mentions.files, (text) =>
    text.replace(versionAfter(mentions.after), (found) => (found === before ? version : found)),
  )
  edit(home, ['/CHANGELOG.md'], (text) => text.replace(/^## Unreleased\b/m, `## ${version}`))
}

function versionAfter(after: RegExp): RegExp {
  return new RegExp(`(?<=${after.source})${VERSION}`, 'gm')
}

function edit(home: string, patterns: readonly string[], change: (text: string) => string): void {
  for (const file of sourceFiles(home, patterns).map((each) => join(home, each))) {
    const text = readFileSync(file, 'utf8')
    const changed = change(text)
    if (changed !== text) writeFileSync(file, changed)
  }
}
