import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'
import { makeDebianPackage } from './debian.ts'
import { makeImage, put, writeDocumentation, writePrograms } from './image.ts'
import type { Job } from './job.ts'
import { epochOf, findRelease, type Release } from './release.ts'
import { versionOf } from './version.ts'
import { makeWindowsPackage, whyNoWindows } from './windows.ts'

const files = join(import.meta.dirname, '../../files')
/** Named one by one, because a run in a checkout leaves secrets beside them. */
const PLAYBOOK_FILES = [
  'README.md',
  'README.pt-BR.md',
  'ansible.cfg',
  'inventory.example.yml',
  'tasks',
  'tranca.yml',
  'vars.yml',
]

/** The .deb, the archives for other Linux systems and for Windows, their bill of materials, and the playbook. */
export async function makeServerPackages({ home, target, work }: Job): Promise<string[]> {
  const release = findRelease(home, { name: 'tranca', workspace: 'tranca' })
  const usr = join(work, 'root/usr')
  await makeImage(usr, release)
  const tree = join(work, archiveName(release))
  cpSync(usr, tree, { recursive: true, mode: 2, verbatimSymlinks: true })
  const names = [makeArchive(work, target, release)]
  names.push(makeDebianPackage(join(work, 'root'), target, release))
  const reason = whyNoWindows()
  if (reason === undefined) names.push(makeWindowsPackage(work, target, release))
  else console.error(reason)
  const bom = `tranca-${release.version}.cdx.json`
  put(join(target, bom), release.sbom)
  return [...names, bom, makePlaybookArchive({ home, target, work })]
}

/** Its folder has no version, so a new archive unpacks over the old one and leaves the user's inventory alone. */
export function makePlaybookArchive({ home, target, work }: Job): string {
  const folder = 'tranca-ansible'
  for (const file of PLAYBOOK_FILES)
    cpSync(join(home, 'cluster-configs/ansible', file), join(work, folder, file), { recursive: true })
  const name = `${folder}-${versionOf(home)}.tar.gz`
  pack(work, folder, join(target, name), epochOf(home))
  return name
}

/** The archive for the vendor's machine: `tranca-vendor` and `tranca-portal`, with their units. */
export function makeVendorPackage({ home, target, work }: Job): string[] {
  const release = findRelease(home, { name: 'tranca-vendor', workspace: '@tranca/portal' })
  const tree = join(work, archiveName(release))
  writePrograms(tree, release, {
    'tranca-vendor': '@tranca/vendor/bin/tranca-vendor.js',
    'tranca-portal': '@tranca/portal/bin/tranca-portal.js',
  })
  cpSync(join(files, 'vendor-systemd'), join(tree, 'lib/systemd/system'), { recursive: true })
  writeDocumentation(join(tree, 'share/doc/tranca-vendor'), release, ['portal'])
  return [makeArchive(work, target, release)]
}

function archiveName({ arch, name, version }: Release): string {
  return `${name}-${version}-linux-${arch}`
}

/**
 * Packs a tree for systems without dpkg. Its commands run wherever it is unpacked. Its units expect it in /usr/local,
 * where systemd also finds the lists of its users and folders.
 */
function makeArchive(work: string, target: string, release: Release): string {
  const name = archiveName(release)
  const units = join(work, name, 'lib/systemd/system')
  for (const unit of readdirSync(units).map((each) => join(units, each))) {
    put(unit, readFileSync(unit, 'utf8').replaceAll('=/usr/bin/tranca', '=/usr/local/bin/tranca'))
  }
  for (const folder of ['sysusers.d', 'tmpfiles.d']) {
    const list = join(folder, `${release.name}.conf`)
    put(join(work, name, 'lib', list), readFileSync(join(files, list)))
  }
  pack(work, name, join(target, `${name}.tar.gz`), release.epoch)
  return `${name}.tar.gz`
}

function pack(work: string, folder: string, archive: string, epoch: number): void {
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX,g-s']
  const same = ['--sort=name', `--mtime=@${epoch}`, ...owner]
  output('tar', [...same, '-C', work, '-I', 'gzip -6', '-cf', archive, folder])
}
