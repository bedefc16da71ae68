import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, readFileSync, realpathSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { MissingToolError, output, succeeds } from './command.ts'
import { put } from './image.ts'

// The image has no base image. Its few system files come from the Debian packages of the machine that makes it.

const BUSYBOX = '/bin/busybox'
export const TINI = '/usr/bin/tini'
/** For the launcher, for `tranca support-bundle`, and for a person who looks into the container. */
const COMMANDS = 'cat chmod cp df dirname grep gzip id kill ls mkdir mv ps readlink rm sed sh tail tar vi'

/** @throws MissingToolError */
export function checkSystemFiles(): void {
  if (![BUSYBOX, TINI].every(existsSync) || !succeeds('dpkg-query', ['--version']))
    throw new MissingToolError(
      'needs busybox and tini of Debian or Ubuntu: scripts/system-packages.sh container',
    )
}

/** Adds a shell, tini, and the libraries that the programs below `root` need. */
export function addSystemFiles(root: string): void {
  const natives = output('find', [root, '-type', 'f', '(', '-name', '*.node', '-o', '-name', 'node', ')'])
  const libraries = [BUSYBOX, TINI, ...natives.trim().split('\n')].flatMap(librariesOf)
  const files = new Set([BUSYBOX, TINI, ...libraries.filter((file) => !file.startsWith(root))])
  for (const file of files) put(join(root, file), readFileSync(file), 0o755)
  for (const name of COMMANDS.split(' ')) symlinkSync('busybox', join(root, 'bin', name))
  // Scanners for vulnerabilities read these, as in the images called distroless.
  put(join(root, 'etc/os-release'), readFileSync('/etc/os-release'))
  for (const name of new Set([...files].map(packageOf))) {
    const [short] = name.split(':') as [string]
    put(join(root, 'var/lib/dpkg/status.d', short), output('dpkg-query', ['--status', name]))
    const copyright = join('/usr/share/doc', short, 'copyright')
    put(join(root, copyright), readFileSync(copyright))
  }
  const licenses = '/usr/share/common-licenses'
  cpSync(licenses, join(root, licenses), { recursive: true, verbatimSymlinks: true })
}

/** Empty for a static program. @throws MissingToolError if this machine lacks one */
function librariesOf(program: string): string[] {
  const { stdout } = spawnSync('ldd', [program], { encoding: 'utf8' })
  const [, missing] = /(\S+) => not found/.exec(stdout) ?? []
  if (missing !== undefined)
    throw new MissingToolError(`${program} needs ${missing}: scripts/system-packages.sh container`)
  return [...stdout.matchAll(/(\/\S+) \(0x/g)].map(([, file]) => file!)
}

/** dpkg knows a file by one of its names: /lib is a link to /usr/lib. */
function packageOf(file: string): string {
  const real = realpathSync(file)
  const { stdout } = spawnSync('dpkg-query', ['--search', real, real.replace(/^\/usr/, '')], {
    encoding: 'utf8',
  })
  const [, name] = /^(\S+): \//m.exec(stdout) ?? []
  if (name === undefined) throw new Error(`${file}: expected a file of a Debian package`)
  return name
}
