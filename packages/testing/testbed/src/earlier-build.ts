import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { featureLevel } from '@tranca/protocol'
import { UsageError } from '@tranca/tool'
import { packageFolders } from '@tranca/tool/internal/package-folders'
import { releases as table } from '@tranca/tool/internal/releases'

/** This checkout, from packages/testing/testbed/dist/src. */
const CHECKOUT = fileURLToPath(new URL('../../../../../', import.meta.url))

/** Commits of releases. */
export const releases = {
  first: table[0]!.commit,
  /** The last one below this build's feature level. A release is in the table before it is checked, and is not its own baseline. */
  last: table.findLast(({ level }) => level < featureLevel)!.commit,
} as const

interface Manifest {
  readonly name: string
  readonly version: string
  readonly dependencies?: Readonly<Record<string, string>>
}

/** The command line of a checkout. */
export function binOf(checkout: string): string {
  return join(checkout, 'packages', 'cli', 'bin', 'tranca.js')
}

/** The TypeScript client of a checkout. */
export function clientOf(checkout: string): string {
  return join(checkout, 'packages', 'client', 'dist', 'src', 'index.js')
}

/** Options of Node with which each import of `@tranca/client` gets this file. */
export function preloadOf(client: string): string[] {
  const hook = new URL('load/earlier-client.js', import.meta.url).href
  return ['--import', `${hook}?${encodeURIComponent(pathToFileURL(client).href)}`]
}

/**
 * Builds a release from the history of this checkout, once, and returns its folder. Today's compiler builds it without a
 * type check. It uses this checkout's libraries if their versions are the same, and else installs its own.
 */
export async function buildRelease(commit: string): Promise<string> {
  const folder = join(CHECKOUT, '.tranca', 'releases', commit)
  if (existsSync(folder)) {
    const hasOwnLibraries = existsSync(join(folder, 'node_modules', '.package-lock.json'))
    if (hasOwnLibraries || canShareLibraries(packagesOf(folder))) return folder
    // This checkout's libraries have changed since it was built.
    rmSync(folder, { recursive: true, force: true })
  }
  mkdirSync(dirname(folder), { recursive: true })
  // It gets its name when it is whole.
  const draft = mkdtempSync(`${folder}-`)
  try {
    await run('git', ['archive', '--output', join(draft, 'source.tar'), commit], CHECKOUT).catch(
      (cause: Error) => {
        const advice = 'the whole history is needed: git fetch --unshallow'
        throw new Error(`release ${commit} is not in this checkout; ${advice}`, { cause })
      },
    )
    await run('tar', ['xf', 'source.tar'], draft)
    rmSync(join(draft, 'source.tar'))
    await provideLibraries(draft)
    const compiler = join(CHECKOUT, 'node_modules', 'typescript', 'bin', 'tsc')
    await run(process.execPath, [compiler, '--build', '--noCheck'], draft)
    // Since 93a27179, the command line starts from a bundle.
    const bundler = join(draft, 'scripts', 'bundle-cli.mjs')
    if (existsSync(bundler)) await run(process.execPath, [bundler], draft)
    // Another process may have built it meanwhile.
    if (!existsSync(folder)) renameSync(draft, folder)
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
  return folder
}

/** The checkout that the option `--build` names. */
export async function checkoutOf(which: string): Promise<string> {
  if (existsSync(binOf(which))) return resolve(which)
  if (/^[\da-f]{7,40}$/.test(which)) return buildRelease(which)
  throw new UsageError(
    `--build: ${JSON.stringify(which)}, expected the hash of a commit, or a checkout that is built`,
  )
}

function packagesOf(release: string): Map<string, Manifest> {
  const folders = [...packageFolders(release).values()].map((folder) => join(release, folder))
  return new Map(folders.map((folder) => [folder, manifestOf(folder)!]))
}

function canShareLibraries(packages: ReadonlyMap<string, Manifest>): boolean {
  const own = new Set([...packages.values()].map(({ name }) => name))
  const isMissing = ([name, version]: [string, string]) =>
    !own.has(name) &&
    name !== 'typescript' &&
    manifestOf(join(CHECKOUT, 'node_modules', name))?.version !== version
  return ![...packages.values()].some(({ dependencies = {} }) => Object.entries(dependencies).some(isMissing))
}

/** Node finds other libraries in the folders above, so only the release's own packages need links. */
async function provideLibraries(release: string): Promise<void> {
  const packages = packagesOf(release)
  if (!canShareLibraries(packages)) return run('npm', ['ci', '--ignore-scripts', '--omit=dev'], release)
  for (const [folder, { name }] of packages) {
    const link = join(release, 'node_modules', name)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(relative(dirname(link), folder), link)
  }
}

function manifestOf(folder: string): Manifest | undefined {
  const file = join(folder, 'package.json')
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Manifest) : undefined
}

async function run(program: string, args: readonly string[], cwd: string): Promise<void> {
  await promisify(execFile)(program, args, { cwd }).catch((cause: Error & { stdout?: string }) => {
    throw new Error(`${cause.message}${cause.stdout ?? ''}`, { cause })
  })
}
