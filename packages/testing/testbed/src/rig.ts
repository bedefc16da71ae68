import { createHash, randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Admin, openAdmin } from '@tranca/client'
import {
  choosePorts,
  type DevCluster,
  type DevClusterOptions,
  type DevMember,
  type ProcessEnd,
  startDevCluster,
} from '@tranca/dev-cluster'
import { binOf } from './earlier-build.ts'
import { GatewayProcesses, type GatewaySettings } from './http/gateways.ts'
import { type BenchKey, issueBenchKey } from './license-key.ts'
import { limits } from './limits.ts'
import { MariaDb } from './mariadb.ts'
import { Postgres } from './postgres.ts'
import { ClientProxies } from './proxies.ts'
import { withCleanup } from './runner.ts'
import { SoftHardlocks } from './soft-hardlocks.ts'
import { tranca } from './tranca-command.ts'

type SetByRig =
  'directory' | 'ports' | 'tokens' | 'clientListener' | 'hardlockFolder' | 'vendorPublicKey' | 'onExit'

/** `tls`, `hardlocks` and `proxies` are true unless they are given. */
export interface RigOptions extends Omit<DevClusterOptions, SetByRig> {
  /** Another checkout that is built. Members, gateways and commands come from there. */
  readonly build?: string | undefined
  readonly hardlocks?: boolean
  /** Each hardlock needs this time for an answer. */
  readonly hardlockMs?: number | undefined
  /** Clients reach the members through proxies, which can cut them off. Not with `hosts`. */
  readonly proxies?: boolean
  /** `admin` keeps a connection to each member. */
  readonly standby?: boolean
  /** Default: a key with the feature `erp` and the products of `issueBenchKey`. */
  readonly key?: Pick<BenchKey, 'publicKeyPem' | 'keyFile'>
  /** Runs when the cluster's folder exists, before a member starts. */
  readonly prepare?: (folder: string) => Promise<void>
}

/** For drills that leave out what a customer has around the members. */
export const plain = { tls: false, hardlocks: false, proxies: false } as const

/** Three members as a customer runs them, with TLS, hardlocks and a license key; and their gateways and databases. */
export class Rig {
  readonly proxies = new ClientProxies()
  readonly hardlocks: SoftHardlocks | undefined
  readonly build: string | undefined
  /** A sentence for each member that ended although nobody expected it. */
  readonly deaths: string[] = []
  /** For a program with the role `client` that shows no certificate. */
  readonly token = randomBytes(32).toString('base64url')
  readonly #key: BenchKey
  readonly #signal: AbortSignal
  readonly #expectedEnds = new Map<string, (end: ProcessEnd) => void>()
  readonly #parts: { close(): unknown }[] = [this.proxies]
  #members!: DevCluster
  #admin!: Admin

  private constructor(hardlocks: SoftHardlocks | undefined, signal: AbortSignal, build: string | undefined) {
    this.build = build
    this.hardlocks = hardlocks
    this.#key = issueBenchKey(Date.now(), hardlocks?.consent)
    this.#signal = signal
  }

  /** Resolves when the cluster serves and has its key. All its files are below `directory`. */
  static async open(directory: string, signal: AbortSignal, options: RigOptions = {}): Promise<Rig> {
    const { members = 3, hardlocks = true, hardlockMs } = options
    const names = Array.from({ length: members }, (_, at) => `n${at + 1}`)
    const soft = hardlocks ? new SoftHardlocks(names, join(directory, 'hardlocks'), hardlockMs) : undefined
    const rig = new Rig(soft, signal, options.build)
    try {
      await rig.#start(join(directory, 'cluster'), members, options)
      return rig
    } catch (error) {
      await rig.close()
      throw error
    }
  }

  /** The members: `kill`, `restart`, and `network` for a connection as administrator. */
  get members(): DevCluster {
    return this.#members
  }

  get admin(): Admin {
    return this.#admin
  }

  get addresses(): readonly string[] {
    return this.members.addresses
  }

  /** Files in PEM for a program with the role `client`. */
  get credentials(): { readonly ca: string; readonly cert: string; readonly key: string } {
    const { ca, client } = this.members.tls!
    return { ca, ...client }
  }

  /** The file with the certificate that the gateways show. */
  get gatewayCertificate(): string {
    return this.members.tls!.member('n1').cert
  }

  /** The file with the vendor's public key. */
  get vendorPublicKey(): string {
    return vendorKeyIn(this.members.directory)
  }

  /** Writes today's emergency key into a file. */
  writeEmergencyKey(file: string): void {
    writeFileSync(file, this.#key.emergencyFile(Date.now()))
  }

  /** Starts gateways in their own processes. They speak HTTPS, accept `credentials`, and end with the cluster. */
  async openGateways(count: number, settings: GatewaySettings = {}): Promise<GatewayProcesses> {
    return this.#own(
      await GatewayProcesses.open(this.members, count, this.#signal, { ...this.#bin, ...settings }),
    )
  }

  async openPostgres(...options: Parameters<typeof Postgres.open>): Promise<Postgres> {
    return this.#own(await Postgres.open(...options))
  }

  async openMariaDb(...options: Parameters<typeof MariaDb.open>): Promise<MariaDb> {
    return this.#own(await MariaDb.open(...options))
  }

  /** Runs a command of `tranca` as administrator, and returns its output. */
  tranca(...args: string[]): Promise<string> {
    return tranca(args, { addresses: this.addresses, tls: this.members.tls, build: this.build })
  }

  /** Resolves when one member leads and all running ones follow it. */
  whenReady(): Promise<void> {
    return this.members.whenReady({ timeoutMs: limits.patienceMs, signal: this.#signal })
  }

  /** Kills the leader with SIGKILL. `members.restart(name)` starts it again. */
  async killLeader(): Promise<DevMember> {
    const leader = await this.members.leader({ timeoutMs: limits.patienceMs, signal: this.#signal })
    await this.members.kill(leader.name)
    return leader
  }

  /** Resolves when this member ends. That end is not counted among the `deaths`. */
  expectEnd(member: string): Promise<ProcessEnd> {
    return new Promise((resolve) => this.#expectedEnds.set(member, resolve))
  }

  async close(): Promise<void> {
    await withCleanup(async (defer) => {
      for (const part of this.#parts.splice(0)) defer(() => part.close())
    })
  }

  get #bin(): { bin?: string } {
    return this.build === undefined ? {} : { bin: binOf(this.build) }
  }

  #own<T extends { close(): unknown }>(part: T): T {
    this.#parts.push(part)
    return part
  }

  async #start(directory: string, members: number, options: RigOptions): Promise<void> {
    const { tls = true, proxies = true, standby = false, key = this.#key } = options
    const { hardlocks } = this
    const ports = await choosePorts('free', proxies ? 2 * members : members)
    const listenerOf = (id: number): string => `127.0.0.1:${ports[members + id - 1]!.client}`
    const sha256 = createHash('sha256').update(this.token).digest('hex')
    const started = await startDevCluster({
      ...options,
      ...this.#bin,
      ...{ directory, members, ports, tls },
      tokens: tls ? [{ name: 'erp', role: 'client', sha256 }] : undefined,
      clientListener: proxies ? listenerOf : undefined,
      hardlockFolder: hardlocks && ((member) => hardlocks.folderOf(member)),
      vendorPublicKey: async (folder) => {
        writeFileSync(vendorKeyIn(folder), key.publicKeyPem)
        await options.prepare?.(folder)
        return vendorKeyIn(folder)
      },
      onExit: ({ name }, end, isAskedFor) => {
        const expected = this.#expectedEnds.get(name)
        this.#expectedEnds.delete(name)
        if (expected !== undefined) expected(end)
        else if (!isAskedFor) this.deaths.push(`${name} ended by itself (${endText(end)})`)
      },
    })
    this.#members = this.#own(started)
    if (proxies) for (const { id, client } of started.members) await this.proxies.add(client, listenerOf(id))
    await this.whenReady()
    this.#admin = this.#own(
      openAdmin(started.addresses, { ...started.network, standby, deadlineMs: limits.patienceMs }),
    )
    await this.admin.request({ op: 'key.install', file: key.keyFile }, { signal: this.#signal })
  }
}

export function endText({ code, signal }: ProcessEnd): string {
  return signal ?? `exit code ${code}`
}

function vendorKeyIn(folder: string): string {
  return join(folder, 'vendor-public.pem')
}
