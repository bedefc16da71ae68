import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { output } from '../../src/command.ts'

/** Beside Debian's smallest system: what a server has, and what the package recommends. */
const PACKAGES = [
  'adduser',
  'iproute2',
  'iputils-arping',
  'libusb-1.0-0',
  'man-db',
  'openssh-client',
  'openssh-server',
  'procps',
  'systemd-sysv',
]
const START_MS = 60_000
const HIERARCHIES = ['systemd', 'unified']

/** A system as `debootstrap` makes it. It is made once, and no machine writes to it. */
export function freshRoot(folder: string): string {
  const root = join(folder, 'debian')
  if (existsSync(root)) return root
  rmSync(`${root}.new`, { recursive: true, force: true })
  output('debootstrap', ['--variant=minbase', `--include=${PACKAGES.join(',')}`, 'bookworm', `${root}.new`])
  // The machines trust each other's root, as an administrator's laptop would be trusted.
  const ssh = join(`${root}.new`, 'root/.ssh')
  mkdirSync(ssh, { recursive: true, mode: 0o700 })
  output('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(ssh, 'id_ed25519')])
  writeFileSync(join(ssh, 'authorized_keys'), readFileSync(join(ssh, 'id_ed25519.pub')))
  writeFileSync(join(ssh, 'config'), 'StrictHostKeyChecking no\nLogLevel ERROR\n')
  renameSync(`${root}.new`, root)
  return root
}

/** The machines have no internet. So what these `apt-get install` lines would fetch goes into apt's cache before. */
export function downloadPackages(root: string, lines: readonly string[]): void {
  const names = lines.flatMap((line) => line.split(' ').slice(2)).filter((word) => !word.startsWith('-'))
  copyFileSync('/etc/hosts', join(root, 'etc/hosts'))
  output('chroot', [root, 'apt-get', 'update'])
  output('chroot', [root, 'apt-get', 'install', '--yes', '--download-only', ...names])
  writeFileSync(join(root, 'etc/hosts'), '127.0.0.1 localhost\n')
}

/** Machines n1, n2, ... with systemd, at 10.0.0.1 and so on, in a network that leads nowhere else. */
export class Machines {
  readonly #folder: string
  readonly #root: string
  readonly #bridge = `trpkg${process.pid % 100_000}`
  readonly #machines = new Map<string, { readonly child: ChildProcess; readonly pid: string }>()

  constructor(folder: string, root: string) {
    this.#folder = folder
    this.#root = root
    output('ip', ['link', 'add', this.#bridge, 'type', 'bridge'])
    output('ip', ['link', 'set', this.#bridge, 'up'])
  }

  /** @param files copied into the home folder of root */
  async start(name: string, files: readonly string[]): Promise<void> {
    const at = (part: string) => join(this.#folder, name, part)
    for (const part of ['upper', 'work', 'root']) mkdirSync(at(part), { recursive: true })
    const layers = `lowerdir=${this.#root},upperdir=${at('upper')},workdir=${at('work')}`
    output('mount', ['-t', 'overlay', 'overlay', '-o', layers, at('root')])
    output('cp', [...files, at('root/root')])
    writeFileSync(at('root/etc/hostname'), `${name}\n`)
    const groups = HIERARCHIES.map((each) => `/sys/fs/cgroup/${each}`).filter(existsSync)
    const enter = groups.map(
      (each) =>
        `mkdir -p ${each}/${this.#groupOf(name)} && echo $$ > ${each}/${this.#groupOf(name)}/cgroup.procs`,
    )
    const boot = ['systemd-nspawn', '--quiet', '--directory', at('root'), '--machine', this.#groupOf(name)]
    const options = [
      '--register=no',
      `--hostname=${name}`,
      '--keep-unit',
      `--network-bridge=${this.#bridge}`,
      '--console=pipe',
      '--boot',
    ]
    const child = spawn('sh', ['-c', [...enter, 'exec "$@"'].join('; '), 'sh', ...boot, ...options], {
      stdio: ['ignore', 'ignore', 'ignore'],
      detached: true,
    })
    const pid = await this.#firstProcess(child.pid!)
    this.#machines.set(name, { child, pid })
    if (readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net')) {
      throw new Error(`${name} has no network namespace of its own`)
    }
    const number = name.replace(/\D/g, '') || '100'
    const ready = `until systemctl is-system-running --wait | grep -qE 'running|degraded'; do sleep 0.2; done
      ip address add 10.0.0.${number}/24 dev host0 && ip link set host0 up`
    const { code, text } = this.run(name, ready)
    if (code !== 0) throw new Error(`${name} does not start: ${text}`)
  }

  /** A line in a login shell of root. */
  run(
    name: string,
    command: string,
    language = 'C.UTF-8',
  ): { readonly code: number | null; readonly text: string } {
    const { pid } = this.#machines.get(name)!
    const env = {
      HOME: '/root',
      LANG: language,
      PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      TERM: 'dumb',
    }
    const { status, stderr, stdout } = spawnSync(
      'nsenter',
      ['--target', pid, '--all', 'bash', '-c', `cd && { ${command}\n}`],
      { env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], timeout: 300_000 },
    )
    return { code: status, text: `${stdout}${stderr}` }
  }

  async remove(): Promise<void> {
    for (const [name, { child, pid }] of this.#machines) {
      const ended = new Promise((resolve) => child.once('exit', resolve))
      process.kill(Number(pid), 'SIGKILL')
      await ended
      for (const each of HIERARCHIES) removeGroups(`/sys/fs/cgroup/${each}/${this.#groupOf(name)}`)
    }
    spawnSync('ip', ['link', 'del', this.#bridge])
    // Also of a machine that did not start.
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : []
    for (const name of names) spawnSync('umount', [join(this.#folder, name, 'root')])
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #groupOf(name: string): string {
    return `${this.#bridge}-${name}`
  }

  /** `systemd-nspawn` has one child, and that is the machine's first process. */
  async #firstProcess(parent: number): Promise<string> {
    const untilMs = performance.now() + START_MS
    while (performance.now() < untilMs) {
      const comm = existsSync(`/proc/${parent}/comm`) ? readFileSync(`/proc/${parent}/comm`, 'utf8') : ''
      const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim()
      const [first] = children.split(' ')
      if (comm.startsWith('systemd-nspawn') && first) {
        if (readFileSync(`/proc/${first}/comm`, 'utf8').trim() === 'systemd') return first
      }
      await pause(100)
    }
    throw new Error('systemd-nspawn has started no machine')
  }
}

/** A group can be removed when it has no others in it. */
function removeGroups(folder: string): void {
  if (!existsSync(folder)) return
  for (const each of readdirSync(folder, { withFileTypes: true })) {
    if (each.isDirectory()) removeGroups(join(folder, each.name))
  }
  spawnSync('rmdir', [folder])
}
