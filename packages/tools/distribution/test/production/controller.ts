import { cpSync, existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { commandsOf } from '@tranca/testbed/transcript'
import { put } from '../../src/image.ts'
import { makePlaybookArchive } from '../../src/package.ts'
import type { Machines } from '../package/machines.ts'
import { rootWith } from '../package/root.ts'
import type { Result } from '../package/shell.ts'
import { members } from './site.ts'

const home = join(import.meta.dirname, '../../../../../..')
export const CONTROLLER = 'controller50'
export const PLAYBOOK_FOLDER = 'tranca-ansible'
const RUN_MS = 900_000
const SECRETS = ['cluster.secret', 'ti.password', 'erp.recovery', 'appserver-1/appserver-1.key']

/** The systems of the controller and of the members, with Debian's packages for Ansible. */
export async function ansibleSystems(root: string): Promise<Record<string, string>> {
  const managed = await rootWith(root, ['openssh-server', 'python3', 'sudo'])
  const controller = await rootWith(root, ['ansible-core', 'openssh-client'])
  return { ...Object.fromEntries(members.map((name) => [name, managed])), [CONTROLLER]: controller }
}

/** The machine that runs the released playbook with its example inventory, over SSH. */
export class Controller {
  readonly #machines: Machines

  constructor(machines: Machines) {
    this.#machines = machines
  }

  /** The inventory has no license yet. */
  async install(deb: string, vendorKey: string): Promise<void> {
    const machines = this.#machines
    await machines.create(CONTROLLER, { files: [deb, vendorKey] })
    const [target, work] = [machines.path(CONTROLLER, '.'), machines.path(CONTROLLER, 'work')]
    const archive = makePlaybookArchive({ home, target, work })
    put(machines.path(CONTROLLER, '.ssh/config'), 'StrictHostKeyChecking accept-new\nServerAliveInterval 5\n')
    await machines.succeed(
      CONTROLLER,
      `tar -xzf ${archive} && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519`,
    )
    cpSync(this.path('inventory.example.yml'), this.path('inventory.yml'))
    this.editInventory(/tranca_\S+\.deb/, basename(deb))
    this.editInventory('license:', '# license:')
  }

  /** Lets the controller in as root, and as the user `deploy` with sudo. */
  async authorize(member: string): Promise<void> {
    const machines = this.#machines
    cpSync(machines.path(CONTROLLER, '.ssh/id_ed25519.pub'), machines.path(member, '.ssh/authorized_keys'))
    put(
      machines.path(member, '/etc/sudoers.d/deploy'),
      'Defaults !fqdn\ndeploy ALL=(ALL) NOPASSWD: ALL\n',
      0o440,
    )
    await machines.succeed(
      member,
      'useradd -m deploy && cp -r .ssh ~deploy && chown -R deploy ~deploy && systemctl start ssh systemd-user-sessions',
    )
  }

  path(file: string): string {
    return this.#machines.path(CONTROLLER, join(PLAYBOOK_FOLDER, file))
  }

  editInventory(before: string | RegExp, after: string): void {
    const file = this.path('inventory.yml')
    put(file, readFileSync(file, 'utf8').replace(before, after))
  }

  /** Runs the command under a heading of the README, and returns the machines that have changed. */
  async succeed(heading: string, options = ''): Promise<string[]> {
    const { code, stdout } = await this.#run(heading, options)
    if (code !== 0) throw new Error(`${heading} ${options}: exit code ${code}\n${failuresIn(stdout)}`)
    return [...stdout.matchAll(/^(\w+) +: ok=\d+ +changed=[1-9]/gm)].map(([, name]) => name!)
  }

  /** @throws Error unless the run fails, and its last task gives this reason */
  async expectFailure(reason: RegExp, heading: string, options = ''): Promise<void> {
    const { code, stdout } = await this.#run(heading, options)
    // Ansible says `failed` for an item of a loop, and `fatal` for any other task.
    const lastFailure = Math.max(stdout.lastIndexOf('\nfatal: '), stdout.lastIndexOf('\nfailed: '))
    const fatal = stdout.slice(lastFailure).replace(/\s+/g, ' ')
    if (code > 0 && reason.test(fatal)) return
    throw new Error(`${heading} ${options}: exit code ${code}; expected ${reason}\n${failuresIn(stdout)}`)
  }

  /** Even the most detailed output must have no secret, neither as text nor in the base64 that Ansible transfers. */
  async #run(heading: string, options: string): Promise<Result> {
    const [step] = commandsOf(this.path('README.md'), heading)
    const line = `cd ${PLAYBOOK_FOLDER} && ${step!.command} -vvv --diff ${options} 2>&1`
    const result = await this.#machines.run(CONTROLLER, line, 'C.UTF-8', RUN_MS)
    for (const file of SECRETS.map((name) => this.path(`erp/${name}`)).filter(existsSync)) {
      const content = readFileSync(file)
      const forms = [content.toString('base64'), ...(content.toString().match(/[\w+/]{40,}/g) ?? [])]
      if (forms.some((form) => result.text.includes(form)))
        throw new Error(`${line}: the output shows ${basename(file)}`)
    }
    if (result.text.includes('/api/push/KEY'))
      throw new Error(`${line}: the output shows the watcher's address`)
    return result
  }
}

/** Other machines go on after one has failed, so the failures may be far from the end. */
function failuresIn(output: string): string {
  return [...(output.match(/^(fatal|failed): .*\n( .*\n)*/gm) ?? []), output.slice(-1_000)].join('\n')
}
