/**
 * The tarballs for npm. The workspaces are private and in no registry, so a tarball that installs alone has them inside.
 * Modules of others stay ordinary dependencies: npm then picks the native programs of the user's machine.
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { npm, output } from './command.ts'
import { put } from './image.ts'
import type { Job } from './job.ts'
import { type Manifest, readWorkspaces, type Workspace, withDependencies } from './workspaces.ts'

/** The npm packages of a release. Each of them installs alone. */
const PUBLISHED = ['tranca', '@tranca/client', '@tranca/raft-ts', '@tranca/license-key']
/** Its installation fails on a machine without libusb and a compiler. Only USB hardlocks load it. */
const OPTIONAL = ['node-hid']
/** Fields that only the repository needs. */
const INTERNAL = ['private', 'scripts', 'devDependencies', 'publishConfig']

export function makeNpmPackages({ home, target, work }: Job): string[] {
  const workspaces = readWorkspaces(home)
  const license = join(home, 'LICENSE')
  const folders = PUBLISHED.map((name) => {
    const [main, ...inside] = withDependencies(workspaces, [name])
    const folder = join(work, name)
    stage(
      main!,
      folder,
      license,
      standaloneManifest({ ...main!.manifest, ...main!.manifest.publishConfig }, inside),
    )
    for (const each of inside) {
      // npm expects the dependencies of a bundled package in the bundle, and would not install them.
      const manifest = { ...publicManifest(each.manifest), dependencies: undefined }
      stage(each, join(folder, 'node_modules', each.manifest.name), license, manifest)
    }
    if (name === '@tranca/client') output(process.execPath, [join(home, 'scripts/bundle-client.mjs'), folder])
    return folder
  })
  return pack(folders, target, work)
}

/** @throws Error if two workspaces need different versions of one module */
export function standaloneManifest(main: Manifest, inside: readonly Pick<Workspace, 'manifest'>[]): object {
  const dependencies: Record<string, string> = {}
  for (const { name: user, dependencies: needs = {} } of [main, ...inside.map((each) => each.manifest)]) {
    for (const [name, version] of Object.entries(needs)) {
      dependencies[name] ??= version
      if (dependencies[name] !== version) {
        throw new Error(
          `${user}: ${name} ${version}: expected ${dependencies[name]}, as elsewhere in ${main.name}`,
        )
      }
    }
  }
  const bundleDependencies = inside.map(({ manifest }) => manifest.name).sort()
  return { ...publicManifest(main), ...declare(dependencies), bundleDependencies }
}

function declare(dependencies: Record<string, string>): object {
  const sorted = Object.entries(dependencies).sort(([a], [b]) => (a < b ? -1 : 1))
  return {
    dependencies: Object.fromEntries(sorted.filter(([name]) => !OPTIONAL.includes(name))),
    optionalDependencies: Object.fromEntries(sorted.filter(([name]) => OPTIONAL.includes(name))),
  }
}

function publicManifest(manifest: Manifest): object {
  // The helpers of the repository's tests are not packed.
  const entries = Object.entries(manifest.exports ?? {}).filter(
    ([, file]) => !file.startsWith('./dist/test/'),
  )
  const subpaths = entries.filter(([path]) => path !== '.')
  const main = manifest.exports?.['.']
  return {
    ...Object.fromEntries(Object.entries(manifest).filter(([field]) => !INTERNAL.includes(field))),
    exports: Object.fromEntries(entries),
    // For TypeScript projects whose `moduleResolution` does not read `exports`.
    main,
    types: main && typesOf(main),
    typesVersions: {
      '*': Object.fromEntries(subpaths.map(([path, file]) => [path.slice(2), [typesOf(file)]])),
    },
  }
}

function typesOf(script: string): string {
  return script.replace(/\.js$/, '.d.ts')
}

/** Writes a package as it is installed. */
function stage({ folder: from, manifest }: Workspace, to: string, license: string, published: object): void {
  for (const file of (manifest.files ?? []).flatMap((name) => filesBelow(from, name))) {
    if (file.endsWith('.map') || isLeftover(from, file)) continue
    const content = readFileSync(join(from, file))
    // The maps point to sources, which are not packed.
    const isCode = /\.(js|d\.ts)$/.test(file)
    const packed = isCode ? content.toString().replace(/^\/\/# sourceMappingURL=.*\n?/m, '') : content
    put(join(to, file), packed, file.startsWith('bin') ? 0o755 : 0o644)
  }
  for (const script of Object.values(manifest.exports ?? {})) {
    // A launcher has no declarations, and exports nothing.
    if (script.startsWith('./bin/')) put(join(to, typesOf(script)), 'export {}\n')
  }
  put(join(to, 'package.json'), `${JSON.stringify(published, null, 2)}\n`)
  copyFileSync(license, join(to, 'LICENSE'))
}

function filesBelow(folder: string, path: string): string[] {
  if (!statSync(join(folder, path)).isDirectory()) return [path]
  return readdirSync(join(folder, path)).flatMap((name) => filesBelow(folder, `${path}/${name}`))
}

/** The compiler does not remove what it made from a source that is gone. */
function isLeftover(folder: string, file: string): boolean {
  const source = /^dist\/(src\/.+?)\.(js|d\.ts)$/.exec(file)?.[1]
  return source !== undefined && !['.ts', '.tsx'].some((end) => existsSync(join(folder, source + end)))
}

function pack(folders: readonly string[], destination: string, cwd: string): string[] {
  mkdirSync(destination, { recursive: true })
  const packed = npm(['pack', '--json', '--pack-destination', destination, ...folders], cwd)
  return Object.values(JSON.parse(packed) as { filename: string }[]).map(({ filename }) => filename)
}
