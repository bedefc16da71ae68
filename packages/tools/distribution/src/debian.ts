import { cpSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { output } from './command.ts'
import { put } from './image.ts'
import type { Release } from './release.ts'

const files = join(import.meta.dirname, '../../files/debian')
const architectures = { x64: 'amd64', arm64: 'arm64' } as const

/** Makes the .deb from a root folder in which `usr` has been filled, and returns its name. */
export function makeDebianPackage(root: string, target: string, release: Release): string {
  const { epoch, version } = release
  const arch = architectures[release.arch]
  const doc = join(root, 'usr/share/doc/tranca')
  const maintainer = `${process.env.DEBFULLNAME ?? 'Tranca'} <${process.env.DEBEMAIL ?? 'tranca@example.org'}>`
  put(join(doc, 'copyright'), readFileSync(join(files, 'copyright')))
  const date = output('date', ['-R', '-u', '-d', `@${epoch}`], undefined, {
    ...process.env,
    LC_ALL: 'C',
  }).trim()
  const changes = `tranca (${version}) stable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- ${maintainer}  ${date}\n`
  put(join(doc, 'changelog.gz'), gzipSync(changes, { level: 9 }))
  put(join(root, 'usr/share/lintian/overrides/tranca'), readFileSync(join(files, 'lintian-overrides')))
  mkdirSync(join(root, 'etc/tranca'), { recursive: true })

  const kilobytes = output('du', ['-sk', '--apparent-size', root]).split('\t')[0]
  // Its Recommends begins with a package that every Debian has. So apt fetches nothing, which works without the internet,
  // and `apt autoremove` keeps the others where they are installed, also on machines that ignore Suggests.
  const control = readFileSync(join(files, 'control'), 'utf8')
    .replace('@VERSION@', version)
    .replace('@ARCHITECTURE@', arch)
    .replace('@SIZE@', kilobytes!)
    .replace('@MAINTAINER@', maintainer)
  put(join(root, 'DEBIAN/control'), control)
  for (const name of readdirSync(join(files, 'scripts'))) {
    cpSync(join(files, 'scripts', name), join(root, 'DEBIAN', name))
    put(join(root, 'DEBIAN', name), readFileSync(join(files, 'scripts', name)), 0o755)
  }
  put(join(root, 'DEBIAN/md5sums'), sums(root))
  const name = `tranca_${version}_${arch}.deb`
  const options = ['--root-owner-group', '-Zgzip', '-z6']
  output('dpkg-deb', [...options, '--build', root, join(target, name)], undefined, {
    ...process.env,
    SOURCE_DATE_EPOCH: `${epoch}`,
  })
  return name
}

/** `debsums` finds files that were changed since. */
function sums(root: string): string {
  return output('sh', ['-c', 'find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum'], root)
}
