/**
 * A virtual machine with Debian's kernel, for what no mock can show: the kernel's own HID layer and TPM driver. Its root
 * is memory, filled with files of this machine at their own paths: Node, packages of this repository, Yubico's program.
 * Nothing of it stays but the kernel's package, in `.tranca`.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'

/** In the order in which they are loaded. */
const MODULES = ['hid', 'hid-generic', 'uhid']
const BUSYBOX = '/bin/busybox'
const LISTING_SIZE_MAX = 64 * 1024 * 1024
/** Of Debian's: what Yubico's program is made of. */
const PYTHON_PACKAGES =
  /^(ykman|yubikit|yubikey_manager|cryptography|_cffi_backend|fido2|smartcard|click|six)/
const UNNEEDED =
  /\.map$|\.d\.[cm]?ts$|\/(config-3|ensurepip|lib2to3|pydoc_data|idlelib)|\/prebuilds\/.*(darwin|win32|android|arm)/
const modulesFolder = join(import.meta.dirname, '../../../../../../node_modules')

export interface Machine {
  readonly kernel: string
  readonly files: string
}

/**
 * @param folder for the machine's files: about 250 MB
 * @param cache keeps the kernel's package
 * @param scripts what it runs, one after the other: compiled programs, by their places in `node_modules`
 * @param packages what the scripts need
 */
export function makeMachine({
  folder,
  cache,
  scripts,
  packages,
}: {
  folder: string
  cache: string
  scripts: readonly string[]
  packages: readonly string[]
}): Machine {
  if (process.arch !== 'x64') throw new Error(`a kernel for ${process.arch} was not tried, only for x64`)
  const kernel = unpackKernel(folder, cache)
  const files = join(folder, 'files.cpio')
  const archive = openSync(files, 'w')
  // The kernel takes one archive after the other.
  pack('/', neededFiles(packages), archive)
  writeFileSync(join(folder, 'root', 'init'), init(scripts), { mode: 0o755 })
  pack(join(folder, 'root'), listing(join(folder, 'root'), '.'), archive)
  closeSync(archive)
  return { kernel, files }
}

/** Runs it until it switches itself off, and tells each line of its console. */
export async function runMachine(
  { kernel, files }: Machine,
  { tpm, secondsMax, onLine }: { tpm: string; secondsMax: number; onLine(line: string): void },
): Promise<void> {
  const options = [
    // /dev/kvm may be there and not work: software emulation always does.
    ...['-M', 'q35', '-accel', 'tcg,thread=single', '-cpu', 'max', '-m', '1024'],
    // Its time goes by what it has done: where others need the processor as well, no time-out of a member ends sooner.
    ...['-icount', 'shift=0,sleep=on', '-rtc', 'clock=vm'],
    ...['-nodefaults', '-no-user-config', '-nographic', '-no-reboot', '-serial', 'stdio'],
    ...['-chardev', `socket,id=tpm,path=${tpm}`, '-tpmdev', 'emulator,id=tpm0,chardev=tpm'],
    ...['-device', 'tpm-tis,tpmdev=tpm0', '-kernel', kernel, '-initrd', files, '-append'],
    'console=ttyS0 quiet panic=-1 mitigations=off random.trust_cpu=on no_timer_check tsc=reliable',
  ]
  const machine = spawn('qemu-system-x86_64', options, { stdio: ['ignore', 'pipe', 'inherit'] })
  const timer = setTimeout(() => machine.kill('SIGKILL'), secondsMax * 1000)
  createInterface({ input: machine.stdout }).on('line', (line) => onLine(line.trimEnd()))
  const [code, signal] = await once(machine, 'close')
  clearTimeout(timer)
  if (signal) throw new Error(`the virtual machine did not end within ${secondsMax} s`)
  if (code !== 0) throw new Error(`qemu ended with ${code}`)
}

/** Takes the kernel and its modules out of Debian's package; installs nothing. */
function unpackKernel(folder: string, cache: string): string {
  const depends = execFileSync('apt-cache', ['depends', 'linux-image-cloud-amd64'], { encoding: 'utf8' })
  const name = /Depends: (linux-image-\S+)/.exec(depends)?.[1]
  if (name === undefined) throw new Error('apt-cache knows no linux-image-cloud-amd64: apt-get update')
  mkdirSync(cache, { recursive: true })
  const find = () => readdirSync(cache).find((file) => file.startsWith(`${name}_`) && file.endsWith('.deb'))
  if (!find()) execFileSync('apt-get', ['download', name], { cwd: cache, stdio: 'ignore' })
  const unpacked = join(folder, 'kernel')
  mkdirSync(unpacked, { recursive: true })
  const tar = `dpkg-deb --fsys-tarfile "$0" | tar x --wildcards -C "$1" './boot/vmlinuz*' '*/drivers/hid/*'`
  execFileSync('sh', ['-c', tar, join(cache, find()!), unpacked])
  const modules = join(folder, 'root', 'modules')
  mkdirSync(modules, { recursive: true })
  const drivers = listing(unpacked, '.').filter((file) => file.endsWith('.ko'))
  for (const module of MODULES) {
    const file = drivers.find((one) => basename(one) === `${module}.ko`)
    if (file === undefined) throw new Error(`${name} has no module ${module}`)
    copyFileSync(join(unpacked, file), join(modules, `${module}.ko`))
  }
  return join(unpacked, 'boot', readdirSync(join(unpacked, 'boot'))[0]!)
}

function init(scripts: readonly string[]): string {
  return `#!${BUSYBOX} sh
export PATH=/bin:/usr/bin HOME=/tmp
${BUSYBOX} --install -s /bin
mkdir -p /proc /sys /tmp /run
mount -t proc proc /proc
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
ip link set lo up
for module in ${MODULES.join(' ')}; do insmod /modules/$module.ko; done
${scripts.map((script) => `${process.execPath} ${join(modulesFolder, script)}`).join('\n')}
poweroff -f
`
}

/** A package's folders, and those of all packages that it needs. */
function foldersOf(name: string, found = new Map<string, readonly string[]>()): string[] {
  const folder = join(modulesFolder, name)
  // An optional one may be missing.
  if (!found.has(name) && existsSync(folder)) {
    found.set(
      name,
      name.startsWith('@tranca/') ? [join(folder, 'package.json'), join(folder, 'dist')] : [folder],
    )
    const { dependencies, optionalDependencies } = JSON.parse(
      readFileSync(join(folder, 'package.json'), 'utf8'),
    )
    for (const next of Object.keys({ ...dependencies, ...optionalDependencies })) foldersOf(next, found)
  }
  return [...found.values()].flat()
}

/** What the scripts need of this machine, with the libraries that it is linked to. */
function neededFiles(names: readonly string[]): string[] {
  const python = join('/usr/lib', readdirSync('/usr/lib').find((name) => /^python3\.\d+$/.test(name))!)
  const packages = '/usr/lib/python3/dist-packages'
  const trees = [
    ...new Set(names.flatMap((name) => foldersOf(name))),
    python,
    // Yubico's program loads these by their names.
    ...readdirSync('/usr/lib')
      .flatMap((name) => ['ossl-modules', 'libpcsclite.so.1'].map((one) => join('/usr/lib', name, one)))
      .filter((path) => existsSync(path)),
    ...readdirSync(packages)
      .filter((name) => PYTHON_PACKAGES.test(name))
      .map((name) => join(packages, name)),
  ]
  const files = [
    ...[process.execPath, BUSYBOX, '/usr/bin/python3', '/usr/bin/ykman'],
    ...trees.flatMap((tree) => listing('/', tree)).filter((file) => !UNNEEDED.test(file)),
  ]
  const linked = files.filter((file) => file === process.execPath || /\.so$|\.node$|python3$/.test(file))
  const { stdout } = spawnSync('ldd', linked, { encoding: 'utf8' })
  const libraries = new Set([...stdout.matchAll(/^\t(?:.* => )?(\/\S+) \(/gm)].map((match) => match[1]!))
  return [...files, ...libraries]
}

/** Files of a tree, in the order of their paths; links are followed. */
function listing(folder: string, tree: string): string[] {
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: LISTING_SIZE_MAX } as const
  return execFileSync('find', ['-L', tree, '-type', 'f'], options).split('\n').filter(Boolean)
}

/** Appends files to an archive, each behind the folders that it is in. */
function pack(folder: string, files: readonly string[], archive: number): void {
  const names = new Set<string>()
  for (const file of files) {
    const parts = file.split('/').filter((part) => part !== '' && part !== '.')
    for (let count = 1; count <= parts.length; count++) names.add(parts.slice(0, count).join('/'))
  }
  const input = [...names].join('\n')
  execFileSync('cpio', ['-o', '-H', 'newc', '-L', '--quiet'], {
    cwd: folder,
    input,
    stdio: ['pipe', archive, 'inherit'],
  })
}
