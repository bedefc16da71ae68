import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect, type Session } from '@tranca/client'
import {
  addDays,
  dayOf,
  formatKeyFile,
  generateKeyPair,
  type LicenseKey,
  publicKeyOfPem,
  signKey,
} from '@tranca/license-key'
import { DrillError } from '../errors.ts'
import type { HostNetwork } from '../network/hosts.ts'
import { Rig } from '../rig.ts'
import type { DrillContext } from '../runner.ts'
import { program } from '../tranca-command.ts'
import { commandsOf } from '../transcript.ts'

export const UNITS = 20
/** The product of the page. */
export const PRODUCT = 10
export const PLACES = ['center', 'site'] as const
export type PlaceName = (typeof PLACES)[number]

const PAGE = fileURLToPath(new URL('../../../../../../docs/sites.md', import.meta.url))
const COMMAND_MS_MAX = 60_000

/** One cluster with TLS at a host of its own, its administrator's folder, and the session of its ERP. */
export interface SiteCluster {
  readonly cluster: Rig
  readonly folder: string
  readonly erp: Session
}

/** A center and a site, and an administrator who types the commands of docs/sites.md. */
export class Places {
  readonly at: Readonly<Record<PlaceName, SiteCluster>>
  readonly #network: HostNetwork
  readonly #context: DrillContext
  #stopService = async () => {}

  private constructor(at: Places['at'], network: HostNetwork, context: DrillContext) {
    this.at = at
    this.#network = network
    this.#context = context
    context.defer(() => this.stopService())
  }

  /** The center has the contract. A rig needs a key, so the site starts with an earlier issue of the key in its folder. */
  static async open(network: HostNetwork, context: DrillContext): Promise<Places> {
    const { directory, signal, defer } = context
    const [vendor, lender] = [generateKeyPair(), generateKeyPair()]
    const borrowKey = join(directory, 'borrow.pem')
    writeFileSync(borrowKey, lender.privateKeyPem, { mode: 0o600 })
    const [, json = ''] = /```json(.*?)```/s.exec(readFileSync(PAGE, 'utf8')) ?? []
    const order = JSON.parse(json) as Pick<LicenseKey, 'customer' | 'installationId'> & {
      delegation: { site: string }
    }
    const keyOf = (quantity: number, more: Partial<LicenseKey>) => {
      const today = dayOf(Date.now(), 0)
      const body: LicenseKey = {
        format: 1,
        kind: 'license',
        serial: 1,
        customer: order.customer,
        installationId: order.installationId,
        issuedAt: new Date().toISOString(),
        validFrom: today,
        validUntil: addDays(today, 30),
        utcOffsetMinutes: 0,
        products: [{ id: PRODUCT, name: 'Full', nature: 'concurrent', quantity, consumerKey: ['user'] }],
        features: [],
        ...more,
      }
      return formatKeyFile(signKey(body, vendor.privateKeyPem))
    }
    const open = async (name: PlaceName, keyFile: string): Promise<SiteCluster> => {
      const folder = join(directory, name)
      mkdirSync(folder)
      const cluster = await Rig.open(folder, signal, {
        hardlocks: false,
        proxies: false,
        members: 1,
        hosts: [{ address: network.addressOf(name), command: network.commandFor(name) }],
        key: { publicKeyPem: vendor.publicKeyPem, keyFile },
        borrowKey,
      })
      defer(() => cluster.close())
      const { addresses, members } = cluster
      const erp = await connect({ ...members.network, addresses, namespace: 'production', client: name })
      defer(() => erp.close({ deadlineMs: 1_000 }))
      return { cluster, folder, erp }
    }
    const center = await open('center', keyOf(UNITS, { installationId: 'center' }))
    const delegation = { ...order.delegation, publicKey: publicKeyOfPem(lender.publicKeyPem) }
    const site = await open('site', keyOf(0, { delegation }))
    writeFileSync(join(site.folder, `${delegation.site}.key.json`), keyOf(0, { serial: 2, delegation }))
    return new Places({ center, site }, network, context)
  }

  /** The commands under a heading of the page. */
  commandsOf(heading: string): string[] {
    return commandsOf(PAGE, heading).map(({ command }) => command)
  }

  /**
   * Types a command of the page. Only what belongs to the machine is replaced: paths, the center's address, `sudo` and systemd.
   * `key install` gets its answer.
   *
   * @returns what it printed
   * @throws DrillError `COMMAND_FAILED`
   */
  async type(name: PlaceName, command: string): Promise<string> {
    this.#context.say(`${name}$ ${command}`)
    if (command === 'sudo systemctl enable --now tranca-site') return this.startService()
    const { center, site } = this.at
    const line = command
      .replace(/^sudo /, '')
      .replace(/^tranca key install .*/, '$& --yes')
      .replace('/etc/tranca/certs', 'cluster/certs')
      .replace('10.0.0.1:5555', center.cluster.addresses.join())
    const { code, text } = await this.run(name, line)
    if (code !== 0) throw new DrillError('COMMAND_FAILED', `${line}: exit code ${code}: ${text}`)
    const [, out] = /^tranca cert client .* --out (\S+)/.exec(line) ?? []
    if (out !== undefined) cpSync(join(center.folder, out), site.folder, { recursive: true })
    // An administrator tidies up, and the service must not need these files.
    for (const [, file] of line.matchAll(/--center-(?:ca|cert|key) (\S+)/g)) rmSync(join(site.folder, file!))
    return text
  }

  /** Runs a command whose exit code is part of its answer. */
  async run(name: PlaceName, line: string): Promise<{ code: number | null; text: string }> {
    return this.#spawn(name, line, COMMAND_MS_MAX).ended
  }

  /** What the unit `tranca-site` runs. */
  startService(): string {
    const { child, ended } = this.#spawn('site', 'tranca site run')
    this.#stopService = async () => {
      child.kill('SIGTERM')
      const { text } = await ended
      this.#stopService = async () => {}
      this.#context.say(`the log of tranca-site: ${text}`)
    }
    return ''
  }

  stopService(): Promise<void> {
    return this.#stopService()
  }

  #spawn(name: PlaceName, line: string, timeout?: number) {
    const { cluster, folder } = this.at[name]
    const { ca, admin } = cluster.members.tls!
    const config = /^tranca site (join|run)/.test(line) ? ' --config site.json' : ''
    const script = `exec "$0" "$1" ${line.replace(/^tranca /, '')}${config}`
    const [file, ...args] = [...this.#network.commandFor(name), 'sh', '-c', script, process.execPath, program]
    const env = {
      PATH: process.env.PATH,
      HOME: folder,
      TRANCA_LANG: 'en',
      TRANCA_ADDRESSES: cluster.addresses.join(),
      TRANCA_CA: ca,
      TRANCA_CERT: admin.cert,
      TRANCA_KEY: admin.key,
    }
    const child = spawn(file!, args, { cwd: folder, env, timeout, stdio: ['ignore', 'pipe', 'pipe'] })
    let text = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (text += part))
    return {
      child,
      ended: once(child, 'close').then(([code]) => ({ code: code as number | null, text: text.trim() })),
    }
  }
}
