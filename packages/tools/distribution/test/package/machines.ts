import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { output } from '../../src/command.ts'
import { put } from '../../src/image.ts'
import { equippedRoot } from './root.ts'
import { execute, type Result } from './shell.ts'

const START_MS = 60_000
const COMMAND_MS = 300_000
/** The hierarchies of control groups that systemd uses, on a host that has several. */
const HIERARCHIES = ['/sys/fs/cgroup/systemd', '/sys/fs/cgroup/unified'].filter(existsSync)

/** The socket of a machine's TPM. `/dev/tpmrm0` is a link to it. */
const TPM_SOCKET = '/run/swtpm.sock'

const networkUnit = (address: string, gateway: string | undefined) => `[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip address add ${address}/24 dev host0
ExecStart=ip link set host0 up
${gateway === undefined ? '' : `ExecStart=ip route add default via ${gateway}`}
`

/** Only root and the group tss may use it, as with a real device. */
const tpmUnit = `[Unit]
Before=network-online.target
[Service]
Type=forking
StateDirectory=tpm
ExecStartPre=groupadd --force --system tss
ExecStart=swtpm socket --daemon --tpm2 --tpmstate dir=/var/lib/tpm --server type=unixio,path=${TPM_SOCKET},mode=0660 --flags not-need-init,startup-clear
ExecStartPost=chgrp tss ${TPM_SOCKET}
ExecStartPost=ln -s ${TPM_SOCKET} /dev/tpmrm0
ExecStopPost=rm -f /dev/tpmrm0 ${TPM_SOCKET}
KillSignal=SIGKILL
SuccessExitStatus=SIGKILL
`

export interface Equipment {
  /** Copied into the home folder of root. */
  readonly files: readonly string[]
  /** A new TPM, as the unit `tpm`. */
  readonly hasTpm?: boolean
  /** In place of the one that its name gives. */
  readonly address?: string
  readonly gateway?: string
}

/**
 * Machines with systemd, in a network that leads nowhere else. n1 is at 10.0.0.1, n2 at 10.0.0.2, and so on; a machine
 * without a number is at 10.0.0.100. Those named like n1 are members, and have only a minimal Debian.
 */
export class Machines {
  readonly #folder: string
  readonly #root: string
  /** The systems of machines that need more packages, by their names. */
  systems: Readonly<Record<string, string>> = {}
  readonly #bridge = bridgeOf(process.pid)
  readonly #running = new Map<string, { readonly ended: Promise<unknown>; pid?: string; stop(): void }>()
  #removed: Promise<void> | undefined

  constructor(folder: string, root: string) {
    this.#folder = folder
    this.#root = root
    output('ip', ['link', 'add', this.#bridge, 'type', 'bridge'])
    output('ip', ['link', 'set', this.#bridge, 'up'])
  }

  isOn(name: string): boolean {
    return this.#running.get(name)?.pid !== undefined
  }

  /** Its first process, which has its namespaces. */
  pidOf(name: string): string {
    return this.#running.get(name)!.pid!
  }

  /** Where a file of the machine is for this process. A relative path starts in the home folder of root. */
  path(name: string, file: string): string {
    return join(this.#folder, name, 'root', file.startsWith('/') ? '' : 'root', file)
  }

  /** Starts a machine that has never run. */
  async create(name: string, { files, hasTpm = false, address, gateway }: Equipment): Promise<void> {
    const at = (part: string) => join(this.#folder, name, part)
    for (const part of ['upper', 'work', 'root']) mkdirSync(at(part), { recursive: true })
    const system = this.systems[name] ?? (/^n\d+$/.test(name) ? this.#root : equippedRoot(this.#root))
    // `volatile` leaves out all syncs. Four machines share one disk, and its speed must not decide what `doctor` says.
    const layers = `lowerdir=${system},upperdir=${at('upper')},workdir=${at('work')},volatile`
    output('mount', ['-t', 'overlay', 'overlay', '-o', layers, at('root')])
    for (const file of files) cpSync(file, this.path(name, basename(file)), { recursive: true })
    put(this.path(name, '/etc/hostname'), `${name}\n`)
    this.addUnit(
      name,
      'network',
      networkUnit(address ?? `10.0.0.${name.replace(/\D/g, '') || '100'}`, gateway),
    )
    if (hasTpm) this.addUnit(name, 'tpm', tpmUnit)
    await this.powerOn(name)
  }

  /** The service starts with the machine. */
  addUnit(name: string, unit: string, text: string): void {
    const units = this.path(name, '/etc/systemd/system')
    put(join(units, `${unit}.service`), text)
    symlinkSync(`../${unit}.service`, join(units, 'multi-user.target.wants', `${unit}.service`))
  }

  /** Resolves when the machine has its address. Other services may still be starting. */
  async powerOn(name: string): Promise<void> {
    if (this.#removed !== undefined) throw new Error('the machines were removed')
    const enter = this.#groupsOf(name).map((group) => `mkdir -p ${group} && echo $$ > ${group}/cgroup.procs`)
    const boot = [
      // The machine ends with this process, even if this process is killed.
      ...['setpriv', '--pdeathsig', 'KILL'],
      'systemd-nspawn',
      '--quiet',
      `--directory=${this.path(name, '/')}`,
      `--machine=${this.#bridge}-${name}`,
      '--register=no',
      `--hostname=${name}`,
      '--keep-unit',
      `--network-bridge=${this.#bridge}`,
      '--console=pipe',
      '--boot',
    ]
    const child = spawn('sh', ['-c', [...enter, 'exec "$@"'].join('; '), 'sh', ...boot], {
      stdio: 'ignore',
      detached: true,
    })
    // With this signal, systemd-nspawn stops its machine.
    const machine = { ended: once(child, 'exit'), stop: () => void child.kill('SIGTERM') }
    this.#running.set(name, machine)
    const pid = await firstProcess(child.pid!)
    if (readlinkSync(`/proc/${pid}/ns/net`) === readlinkSync('/proc/self/ns/net')) {
      throw new Error(`${name} has no network namespace of its own`)
    }
    this.#running.set(name, { ...machine, pid, stop: () => process.kill(Number(pid), 'SIGKILL') })
    await this.succeed(
      name,
      'until systemctl is-active --quiet basic.target; do sleep 0.2; done; systemctl start network',
    )
    if (existsSync(this.path(name, '/etc/systemd/system/tpm.service')))
      await this.succeed(name, 'systemctl start tpm')
  }

  /** No process gets a signal first, and no packet leaves. What was written but not synced survives, unlike on a real disk. */
  async powerOff(name: string): Promise<void> {
    const machine = this.#running.get(name)
    if (machine === undefined) return
    this.#running.delete(name)
    const { pid } = machine
    // Deleted, because the namespace of a dead machine can keep its link, and the name of that link, for minutes.
    if (pid !== undefined) spawnSync('nsenter', ['--target', pid, '--net', 'ip', 'link', 'del', 'host0'])
    machine.stop()
    await machine.ended
    for (const group of this.#groupsOf(name)) removeGroups(group)
  }

  /** Returns the name of the network bridge's port to which the machine's virtual cable is connected. */
  async portOf(name: string): Promise<string> {
    const index = Number(await this.succeed(name, 'cat /sys/class/net/host0/iflink'))
    const listed = output('ip', ['-json', 'link', 'show', 'master', this.#bridge])
    const ports = JSON.parse(listed) as { ifindex: number; ifname: string }[]
    const port = ports.find(({ ifindex }) => ifindex === index)
    if (port === undefined) throw new Error(`${name} has no cable to the bridge ${this.#bridge}`)
    return port.ifname
  }

  /** Disconnects the machine's virtual network cable while it keeps running. Returns a function that reconnects it. */
  async pullCable(name: string): Promise<() => void> {
    const port = await this.portOf(name)
    output('ip', ['link', 'set', port, 'down'])
    return () => void output('ip', ['link', 'set', port, 'up'])
  }

  /** The machine is gone, with its disk and its TPM. */
  async destroy(name: string): Promise<void> {
    await this.powerOff(name)
    spawnSync('umount', ['--lazy', this.path(name, '/')])
    rmSync(join(this.#folder, name), { recursive: true, force: true })
  }

  /** A line in a shell of root. */
  run(name: string, command: string, language = 'C.UTF-8', timeoutMs = COMMAND_MS): Promise<Result> {
    const pid = this.#running.get(name)?.pid
    if (pid === undefined) return Promise.resolve({ code: -1, stdout: '', text: `${name} is off` })
    const env = {
      HOME: '/root',
      LANG: language,
      PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      TERM: 'dumb',
    }
    const args = ['--target', pid, '--all', 'bash', '-c', `cd && { ${command}\n}`]
    return execute('nsenter', args, { env, timeout: timeoutMs })
  }

  /** Returns what the line printed. @throws Error with its output if it fails */
  async succeed(name: string, command: string): Promise<string> {
    const { code, stdout, text } = await this.run(name, command)
    if (code !== 0) throw new Error(`${name}: ${command}: exit code ${code}\n${text}`)
    return stdout
  }

  remove(): Promise<void> {
    this.#removed ??= this.#remove()
    return this.#removed
  }

  async #remove(): Promise<void> {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : []
    await Promise.all(names.map((name) => this.destroy(name)))
    spawnSync('ip', ['link', 'del', this.#bridge])
    rmSync(this.#folder, { recursive: true, force: true })
  }

  #groupsOf(name: string): string[] {
    return HIERARCHIES.map((hierarchy) => join(hierarchy, `${this.#bridge}-${name}`))
  }
}

function bridgeOf(pid: number): string {
  return `trpkg${pid % 100_000}`
}

/** A new folder for machines. First it removes the mounts, bridges and files that killed runs have left. */
export function newRunFolder(parent: string): string {
  for (const name of readdirSync(parent)) {
    const pid = Number(/^run-(\d+)-/.exec(name)?.[1] ?? process.pid)
    if (existsSync(`/proc/${pid}`)) continue
    const folder = join(parent, name)
    for (const machine of readdirSync(folder)) spawnSync('umount', ['--lazy', join(folder, machine, 'root')])
    spawnSync('ip', ['link', 'del', bridgeOf(pid)])
    rmSync(folder, { recursive: true, force: true })
  }
  return mkdtempSync(join(parent, `run-${process.pid}-`))
}

/** Runs the work on machines in `folder`, and removes them afterwards, also when this process is interrupted. */
export async function withMachines<T>(
  folder: string,
  root: string,
  work: (machines: Machines) => Promise<T>,
): Promise<T> {
  const machines = new Machines(folder, root)
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  const interrupt = () => void machines.remove().finally(() => process.exit(130))
  for (const signal of signals) process.on(signal, interrupt)
  try {
    return await work(machines)
  } finally {
    await machines.remove()
    for (const signal of signals) process.off(signal, interrupt)
  }
}

/** Says what this computer lacks for machines; undefined: nothing. */
export function whatIsMissing(programs: readonly string[], group: string): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'this needs root on Linux'
  const missing = ['ip', 'mmdebstrap', 'strip', 'systemd-nspawn', ...programs].filter(
    (name) => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0,
  )
  return missing.length === 0
    ? undefined
    : `missing: ${missing.join(', ')}: scripts/system-packages.sh ${group}`
}

/** `systemd-nspawn` has one child, and that is the machine's first process. */
async function firstProcess(parent: number): Promise<string> {
  // A process can end between two of these reads.
  const read = (file: string) => {
    try {
      return readFileSync(`/proc/${file}`, 'utf8').trim()
    } catch {
      return ''
    }
  }
  const untilMs = performance.now() + START_MS
  while (performance.now() < untilMs && existsSync(`/proc/${parent}`)) {
    const [first] = read(`${parent}/task/${parent}/children`).split(' ')
    if (first && read(`${first}/comm`) === 'systemd') return first
    await pause(100)
  }
  throw new Error('systemd-nspawn has started no machine')
}

/** A group can be removed when it has no others in it. */
function removeGroups(folder: string): void {
  if (!existsSync(folder)) return
  for (const each of readdirSync(folder, { withFileTypes: true })) {
    if (each.isDirectory()) removeGroups(join(folder, each.name))
  }
  spawnSync('rmdir', [folder])
}
