/** The systems that machines start from. */
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { put } from '../../src/image.ts'
import { succeed } from './shell.ts'

const MIRROR = 'http://deb.debian.org/debian'
/** Beside Debian's smallest system. All have the priority "important", so its installer never leaves them out. */
const MINIMAL = ['iproute2', 'nftables', 'procps', 'systemd-sysv']
/** For the machines of ERPs, mail server and vendor. */
const EQUIPMENT = [
  'curl',
  'iputils-arping',
  'libfaketime',
  'python3',
  'python3-aiosmtpd',
  'rsyslog',
  'rsyslog-gnutls',
  'swtpm',
]

/** What stands for a member's hardware, its TPM and its clock. No other program finds the libraries of that TPM. */
const HARDWARE = `set -e; equipped=$1; minimal=$2; cd "$equipped"
  mkdir -p "$minimal/opt/tpm"
  for file in /usr/bin/swtpm $(chroot . ldd /usr/bin/swtpm | grep -o '=> /[^ ]*' | cut -c4-); do
    chroot . cat "$file" >"$minimal/opt/tpm/$(basename "$file")"
  done
  printf '#!/bin/sh\\nLD_LIBRARY_PATH=/opt/tpm exec /opt/tpm/swtpm "$@"\\n' >"$minimal/usr/local/bin/swtpm"
  chmod +x "$minimal/opt/tpm/swtpm" "$minimal/usr/local/bin/swtpm"
  cp -a --parents usr/lib/*/faketime "$minimal"`

/** The system of a machine that is no member. */
export function equippedRoot(root: string): string {
  return `${root}-equipped`
}

/**
 * A minimal Debian for members, with package lists but no packages to install, and `equippedRoot` beside it. They are
 * made once for each list of packages, and no machine writes to them.
 */
export async function freshRoot(folder: string): Promise<string> {
  const digest = createHash('sha256').update([MINIMAL, EQUIPMENT, HARDWARE].join(' ')).digest('hex')
  const root = join(folder, `debian-${digest.slice(0, 8)}`)
  if (existsSync(root)) return root
  const [draft, equipped] = [`${root}.new`, equippedRoot(root)]
  for (const left of [draft, equipped]) rmSync(left, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const options = ['--mode=root', '--variant=minbase', `--include=${MINIMAL}`, '--dpkgopt=force-unsafe-io']
  // Without this hook, the package usrmerge would bring all of Perl.
  const hook = '--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr'
  // In its own mount namespace, an interrupted run leaves nothing mounted.
  await succeed('unshare', ['--mount', 'mmdebstrap', ...options, hook, 'bookworm', draft, MIRROR])
  await withApt(draft, ['update'])
  await succeed('cp', ['-a', draft, equipped])
  await withApt(equipped, ['install', '--yes', '--no-install-recommends', ...EQUIPMENT])
  await succeed('sh', ['-c', HARDWARE, 'sh', equipped, draft])
  renameSync(draft, root)
  return root
}

/** A copy of a system with more packages. It is made once for each list. */
export async function rootWith(root: string, packages: readonly string[]): Promise<string> {
  const wider = [root, ...packages].join('+')
  if (existsSync(wider)) return wider
  const draft = `${wider}.new`
  rmSync(draft, { recursive: true, force: true })
  await succeed('cp', ['-a', root, draft])
  // No service may start on this computer while its package is installed.
  const policy = join(draft, 'usr/sbin/policy-rc.d')
  writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 })
  await withApt(draft, ['update'])
  await withApt(draft, ['install', '--yes', '--no-install-recommends', ...packages])
  rmSync(policy)
  renameSync(draft, wider)
  return wider
}

async function withApt(root: string, args: readonly string[]): Promise<void> {
  copyFileSync('/etc/hosts', join(root, 'etc/hosts'))
  await succeed('chroot', [root, 'apt-get', ...args])
  put(join(root, 'etc/hosts'), '127.0.0.1 localhost\n')
}

/** The machines have no internet. So what these `apt-get install` lines would fetch goes into apt's cache before. */
export async function downloadPackages(root: string, lines: readonly string[]): Promise<void> {
  const names = lines.flatMap((line) => line.split(' ').slice(2)).filter((word) => !word.startsWith('-'))
  await withApt(equippedRoot(root), ['update'])
  await withApt(equippedRoot(root), ['install', '--yes', '--download-only', ...names])
}

/** The folder of a member in which `downloadAside` puts packages. */
export const ASIDE = '/var/cache/aside'

/** Fetches packages for members into a folder where apt does not look, and returns the line of apt.conf that makes it look. */
export async function downloadAside(root: string, names: readonly string[]): Promise<string> {
  mkdirSync(join(root, ASIDE, 'partial'), { recursive: true })
  await withApt(root, ['update'])
  await withApt(root, [
    'install',
    '--yes',
    '--download-only',
    '-o',
    `Dir::Cache::archives=${ASIDE}`,
    ...names,
  ])
  return `Dir::Cache::archives "${ASIDE}";\n`
}
