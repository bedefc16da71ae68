// Needs: root, network, systemd
// May skip: cannot read this folder
import { execFile, execFileSync } from 'node:child_process'
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import t from 'tap'
import { BIN, type Started, startProcess, until } from './kit.ts'

t.setTimeout(800_000)

const run = promisify(execFile)
const docs = fileURLToPath(new URL('../../../../docs', import.meta.url))
const pages = ['virtual-address.md', 'pt-BR/endereco-virtual.md']

/** The unit for a checkout, and the same after the changes that its comment names for a virtual address. */
const plain = readFileSync(join(docs, '../cluster-configs/tranca.service'), 'utf8')
const withAddress = plain
  .replace(/^(User|Group|StateDirectory|ExecStart)=.*\n/gm, '')
  .replace(/^#(?=\w+=)/gm, '')

function isThere(program: string, ...args: readonly string[]): boolean {
  try {
    execFileSync(program, args, { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

const noSystemd = !isThere('systemd-analyze', '--version') && 'systemd is not installed'

await t.test("systemd finds no mistake in the manual's units", { skip: noSystemd }, async (t) => {
  for (const [name, text] of Object.entries({ plain, withAddress })) {
    // Where Node is differs between machines.
    const unit = text.replaceAll('/usr/bin/node', process.execPath)
    const file = join(t.testdir({ 'tranca.service': unit }), 'tranca.service')
    const { stdout, stderr } = await run('systemd-analyze', ['verify', file])
    t.equal(stdout + stderr, '', name)
  }
})

/** What the manual's lines for the virtual address are added to. */
const PLAIN_MEMBER = `cluster: erp
id: 1
data: /var/lib/tranca/data
members:
  - { id: 1, name: n1, peer: 10.0.0.1:5655, client: 10.0.0.1:5555 }
  - { id: 2, name: n2, peer: 10.0.0.2:5655, client: 10.0.0.2:5555 }
  - { id: 3, name: n3, peer: 10.0.0.3:5655, client: 10.0.0.3:5555 }
listen:
  client: 0.0.0.0:5555
  admin: 127.0.0.1:5755
insecure: true
`

/** Blocks of a page that are written in a language, and hold a text. */
function blockOf(page: string, language: string, text: string): string {
  const blocks = readFileSync(join(docs, page), 'utf8').matchAll(/^( *)```(\w*)\n(.*?)^ *```$/gms)
  for (const [, indent, written, block] of blocks) {
    if (written === language && block!.includes(text))
      return block!.replaceAll(`\n${indent}`, '\n').trimStart()
  }
  throw new Error(`${page} has no block of ${language} with ${text}`)
}

/** A user that each Debian has, with a group of that name: it stands for the user `tranca` of the manual. */
const USER = 'daemon'
const asUser = ['--reuid', USER, '--regid', USER, '--clear-groups']

const noHosts =
  (!canHaveHosts() && 'network namespaces need root on Linux') ||
  (!isThere('setpriv', ...asUser, 'test', '-r', BIN) && `the user ${USER} cannot read this folder`)

function canHaveHosts(): boolean {
  const name = `tranca${process.pid}-try`
  return (
    process.getuid?.() === 0 && isThere('ip', 'netns', 'add', name) && isThere('ip', 'netns', 'del', name)
  )
}

/** Machines at one switch, with the addresses of the manual. */
class Machines {
  readonly #space = (name: string): string => `tranca${process.pid}-${name}`
  readonly #hosts: readonly string[]

  constructor(hosts: readonly string[]) {
    this.#hosts = hosts
  }

  async make(): Promise<void> {
    const hub = this.#space('hub')
    await this.#ip('netns', 'add', hub)
    await this.#ip('-n', hub, 'link', 'add', 'switch', 'type', 'bridge')
    await this.#ip('-n', hub, 'link', 'set', 'switch', 'up')
    for (const [at, host] of this.#hosts.entries()) {
      const space = this.#space(host)
      await this.#ip('netns', 'add', space)
      const peer = ['peer', 'name', host, 'netns', hub]
      await this.#ip('link', 'add', 'eth0', 'netns', space, 'type', 'veth', ...peer)
      await this.#ip('-n', hub, 'link', 'set', host, 'master', 'switch', 'up')
      await this.#ip('-n', space, 'link', 'set', 'lo', 'up')
      await this.#ip('-n', space, 'addr', 'add', `10.0.0.${at + 1}/24`, 'dev', 'eth0')
      await this.#ip('-n', space, 'link', 'set', 'eth0', 'up')
    }
  }

  async remove(): Promise<void> {
    for (const host of ['hub', ...this.#hosts])
      await this.#ip('netns', 'del', this.#space(host)).catch(() => '')
  }

  /** A command line put behind this runs at that machine. */
  at(host: string): string[] {
    return ['netns', 'exec', this.#space(host)]
  }

  async pids(host: string): Promise<string[]> {
    return (await this.#ip('netns', 'pids', this.#space(host))).trim().split('\n')
  }

  async #ip(...args: string[]): Promise<string> {
    return (await run('ip', args)).stdout
  }
}

const ADDRESS = '10.0.0.10'

/** What a member's file has in the end. */
function settingsOf(page: string): string {
  return `${PLAIN_MEMBER}\n${blockOf(page, 'yaml', 'interface: eth0')}`
}

const [manual, ...translations] = pages as [string, ...string[]]

await t.test('the manual says the same in each language', (t) => {
  const without = (text: string) => text.replace(/ *#.*$/gm, '')
  for (const page of translations) {
    t.equal(without(settingsOf(page)), without(settingsOf(manual)))
  }
  t.end()
})

await t.test(
  'the manual, step by step: one address, and clients notice nothing',
  { skip: noHosts },
  async (t) => {
    const machines = new Machines(['n1', 'n2', 'n3', 'erp'])
    t.teardown(() => machines.remove())
    await machines.make()
    const uid = Number(execFileSync('id', ['-u', USER]))
    const state = t.testdir()
    const rights = /^CapabilityBoundingSet=(.*)$/m.exec(withAddress)![1]!
    const bounds = rights.split(' ').map((name) => `+${name.replace('CAP_', '').toLowerCase()}`)
    const limited = ['setpriv', '--no-new-privs', '--inh-caps=-all', `--bounding-set=-all,${bounds.join()}`]
    const start = /^ExecStart=.*tranca\.js (.*)$/m.exec(withAddress)![1]!

    const tranca = [process.execPath, BIN]
    const nodes = new Map<string, Started>()
    for (const [at, host] of ['n1', 'n2', 'n3'].entries()) {
      const home = join(state, host)
      mkdirSync(home)
      chownSync(home, uid, uid)
      const file = join(state, `${host}.yml`)
      const settings = settingsOf(manual)
        .replace(/^id: 1\b/m, `id: ${at + 1}`)
        .replace('/var/lib/tranca', home)
        .replace(/^ +client: 0\.0\.0\.0:5555\n/m, '')
      writeFileSync(file, settings)
      const check = [...machines.at(host), ...tranca, 'address', 'check', '--config', file]
      const checked = await startProcess('ip', check, { state }).ended
      t.equal(checked.code, 0, `${checked.stdout}${checked.stderr}`)
      // As systemd does it for ProtectSystem=strict, ReadWritePaths, NoNewPrivileges and CapabilityBoundingSet.
      const readOnly = `mount --bind '${home}' '${home}' && mount -o remount,ro,bind / && exec "$@"`
      const words = start.replace('/etc/tranca/node.yml', file).replace('--user tranca', `--user ${USER}`)
      const node = [...tranca, ...words.split(' ')]
      const command = [...machines.at(host), 'unshare', '-m', 'sh', '-c', readOnly, 'sh', ...limited, ...node]
      const started = startProcess('ip', command, { state })
      t.teardown(() => started.kill('SIGKILL'))
      nodes.set(host, started)
    }

    const member = { state, addresses: ['10.0.0.1:5555', '10.0.0.2:5555', '10.0.0.3:5555'] }
    const ask = (...args: string[]) =>
      startProcess('ip', [...machines.at('n1'), ...tranca, ...args], member).ended
    const owner = () =>
      until('one machine has the address', async () => {
        const { code, stdout } = await ask('address', 'status', '-o', 'json')
        if (code !== 0) return undefined
        const { nodes } = JSON.parse(stdout) as { nodes: { node: string; state: string }[] }
        return nodes.find(({ state }) => state === 'held')?.node
      })
    const first = await owner()

    const statusOf = (pid: string | number) => readFileSync(`/proc/${pid}/status`, 'utf8')
    const isHelper = (pid: string) =>
      readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('tranca-address')
    const helper = (await machines.pids(first)).find(isHelper)
    const uids = new RegExp(`^Uid:\\s${uid}\\s${uid}\\s${uid}\\s`, 'm')
    t.match(statusOf(nodes.get(first)!.pid), uids)
    t.match(statusOf(nodes.get(first)!.pid), /^CapPrm:\s0+$/m, 'the node has no rights')
    t.match(statusOf(helper!), uids)
    t.match(
      statusOf(helper!),
      /^CapPrm:\s0+3000$/m,
      'the helper may set addresses, and send what announces them',
    )

    // One program keeps its session; others begin anew all the time.
    const number = `'${tranca.join("' '")}' sequence next nf --kind fast --width 4`
    const work = `for i in 1 2 3 4; do ${number} || exit 1; done`
    const program = [...machines.at('erp'), ...tranca, 'lock', 'run', 'month-end', '--', 'sh', '-c', work]
    const erp = startProcess('ip', program, { state, addresses: [`${ADDRESS}:5555`] })
    await until('it works', () => erp.stdout().includes('0001'))
    nodes.get(first)!.kill('SIGKILL')
    const { code, stdout, stderr } = await erp.ended
    t.equal(code, 0)
    t.equal(stderr, '')
    t.match(stdout, /0001.*0004/s)
    t.not(await owner(), first)
  },
)
