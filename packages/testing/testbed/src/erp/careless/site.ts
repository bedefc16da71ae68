import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { connect } from 'node:tls'
import type { MariaDb } from '../../mariadb.ts'
import type { Postgres } from '../../postgres.ts'
import { Rig, type RigOptions } from '../../rig.ts'
import type { Program } from '../drivers/driver.ts'
import { type DriverName, drivers } from '../drivers/programs.ts'
import type { Engine } from './cases.ts'

export const levels = ['READ UNCOMMITTED', 'READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'] as const

/** One client on one engine at one isolation level. */
export interface Setting {
  readonly client: DriverName
  readonly engine: Engine
  readonly level: (typeof levels)[number]
}

/** The cluster, and the database servers and programs that the settings need. */
export class Site {
  readonly directory: string
  readonly cluster: Rig
  readonly signal: AbortSignal
  readonly #servers = new Map<string, Promise<Postgres | MariaDb>>()
  readonly #programs = new Map<DriverName, Promise<Program>>()
  #relay: Server | undefined

  private constructor(directory: string, cluster: Rig, signal: AbortSignal) {
    this.directory = directory
    this.cluster = cluster
    this.signal = signal
  }

  static async open(directory: string, signal: AbortSignal, options?: RigOptions): Promise<Site> {
    const site = new Site(directory, await Rig.open(directory, signal, options), signal)
    await site.#openGateway().catch((error: unknown) => site.close().then(() => Promise.reject(error)))
    return site
  }

  /** What every driver needs to reach the cluster. */
  get env(): Record<string, string> {
    const { addresses, credentials, token, vendorPublicKey } = this.cluster
    return {
      TRANCA_ADDRESSES: addresses.join(),
      TRANCA_CA: credentials.ca,
      TRANCA_CERT: credentials.cert,
      TRANCA_KEY: credentials.key,
      TRANCA_URL: `http://127.0.0.1:${(this.#relay!.address() as AddressInfo).port}`,
      TRANCA_TOKEN: token,
      ERP_VENDOR_KEY: vendorPublicKey,
    }
  }

  /** PostgreSQL has a level for each database, and MariaDB one for each server. */
  serverOf({ engine, level }: Setting): Promise<Postgres | MariaDb> {
    const key = engine === 'postgresql' ? engine : level
    const server =
      this.#servers.get(key) ??
      (engine === 'postgresql'
        ? this.cluster.openPostgres({ settings: { deadlock_timeout: 100 } })
        : this.cluster.openMariaDb({ 'transaction-isolation': level.replace(' ', '-') }))
    this.#servers.set(key, server)
    return server
  }

  programOf(client: DriverName): Promise<Program> {
    const workshop = { folder: this.directory, signal: this.signal, build: this.cluster.build }
    return this.#programs.getOrInsertComputed(client, () => drivers[client](workshop))
  }

  async close(): Promise<void> {
    this.#relay?.close()
    await Promise.allSettled(this.#servers.values())
    await this.cluster.close()
  }

  /** The drivers that speak HTTP reach the gateway's HTTPS through a relay on loopback. */
  async #openGateway(): Promise<void> {
    const { hostname: host, port } = new URL((await this.cluster.openGateways(1)).urls[0]!)
    const ca = readFileSync(this.cluster.credentials.ca)
    this.#relay = createServer({ noDelay: true }, (worker) => {
      const gateway = connect({ host, port: Number(port), ca }).setNoDelay()
      worker
        .on('error', () => gateway.destroy())
        .pipe(gateway.on('error', () => worker.destroy()))
        .pipe(worker)
    })
    await once(this.#relay.listen(0, '127.0.0.1'), 'listening')
  }
}
