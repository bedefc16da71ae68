/** The .deb of this checkout, and the one of the last release. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, renameSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { releases } from '@tranca/testbed/earlier-build'
import { makeDebianPackage } from '../../src/debian.ts'
import { makeImage } from '../../src/image.ts'
import { findRelease } from '../../src/release.ts'
import { versionOf } from '../../src/version.ts'
import { downloadAside } from '../package/root.ts'
import { succeed } from '../package/shell.ts'

const product = { name: 'tranca', workspace: 'tranca' }

/** Builds only the .deb, into an emptied folder, and returns its path. */
export async function buildPackage(home: string, folder: string): Promise<string> {
  rmSync(folder, { recursive: true, force: true })
  const release = findRelease(home, product)
  const root = join(folder, 'root')
  await makeImage(join(root, 'usr'), release)
  const name = makeDebianPackage(root, folder, release)
  rmSync(root, { recursive: true })
  return join(folder, name)
}

export interface EarlierRelease {
  readonly deb: string
  /** Its sources, built: the docs and the vendor's tool. */
  readonly checkout: string
  /** They stand for the internet, from which its package takes what it recommends. */
  readonly aptSettings: string
}

/** Builds the last release with its own packaging code, once. It gets today's Node and bill of materials. */
export async function buildLastRelease(home: string, root: string): Promise<EarlierRelease> {
  const folder = join(home, '.tranca/releases', `${releases.last}-packages`)
  if (!existsSync(folder)) {
    mkdirSync(dirname(folder), { recursive: true })
    // The packaging code finds no modules below a symbolic link.
    const draft = realpathSync(mkdtempSync(`${folder}-`))
    try {
      await buildInto(home, draft)
      renameSync(draft, folder)
    } finally {
      rmSync(draft, { recursive: true, force: true })
    }
  }
  const deb = readdirSync(folder).find((name) => name.endsWith('.deb'))!
  const aptSettings = await downloadAside(root, ['iputils-arping', 'libusb-1.0-0'])
  return { deb: join(folder, deb), checkout: join(folder, 'src'), aptSettings }
}

async function buildInto(home: string, folder: string): Promise<void> {
  const cwd = join(folder, 'src')
  mkdirSync(cwd)
  await succeed('git', ['archive', '--output', join(folder, 'source.tar'), releases.last], { cwd: home })
  await succeed('tar', ['-xf', '../source.tar'], { cwd })
  // The release needs its own compiler, because its build scripts use that version's API.
  await succeed('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd })
  await succeed(join(cwd, 'node_modules/.bin/tsc'), ['--build', '--noCheck'], { cwd })
  for (const script of ['pages', 'bundle-cli'])
    await succeed(process.execPath, [`scripts/${script}.mjs`], { cwd })
  // Find the old release's packaging code through npm's workspace link in node_modules, because the folder of
  // @tranca/distribution in the repository differs between releases.
  const code = realpathSync(join(cwd, 'node_modules/@tranca/distribution/dist/src'))
  const image = (await import(join(code, 'image.js'))) as { makeImage: typeof makeImage }
  const debian = (await import(join(code, 'debian.js'))) as { makeDebianPackage: typeof makeDebianPackage }
  const release = { ...findRelease(home, product), home: cwd, version: versionOf(cwd) }
  const root = join(folder, 'root')
  await image.makeImage(join(root, 'usr'), release)
  debian.makeDebianPackage(root, folder, release)
  rmSync(root, { recursive: true })
}
