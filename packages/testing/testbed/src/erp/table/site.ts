import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import type { Program } from '../drivers/driver.ts'
import { limits, NAMESPACE } from './limits.ts'
import { Trap } from './trap.ts'
import { Worker } from './worker.ts'

export interface SiteParts {
  readonly directory: string
  readonly postgres: Postgres
  readonly cluster: Rig
  readonly gatewayUrl: string
  readonly signal: AbortSignal
}

/** Work that did not go on in time. It is a result of the drill, not a failure of it. */
export class StallError extends Error {}

/** The installation of one customer: database, cluster and the workers that run. */
export class Site {
  readonly postgres: Postgres
  readonly cluster: Rig
  readonly signal: AbortSignal
  readonly workers = new Set<Worker>()
  /** Workers that ended with an error of their own. */
  readonly crashes: string[] = []
  readonly #directory: string
  readonly #emergencyKey: string
  readonly #env: Readonly<Record<string, string>>
  #starts = 0

  constructor({ directory, postgres, cluster, gatewayUrl, signal }: SiteParts) {
    this.postgres = postgres
    this.cluster = cluster
    this.signal = signal
    this.#directory = directory
    mkdirSync(join(directory, 'emergency'))
    this.#emergencyKey = join(directory, 'emergency', 'today.key')
    this.writeEmergencyKey()
    const { ca, cert, key } = cluster.credentials
    this.#env = {
      ERP_ENGINE: 'postgresql',
      ERP_HOST: postgres.address.host,
      ERP_PORT: String(postgres.address.port),
      ERP_USER: postgres.address.user,
      ERP_PASSWORD: postgres.address.password,
      ERP_DATABASE: postgres.address.database,
      ERP_POOL: '2',
      TRANCA_NAMESPACE: NAMESPACE,
      TRANCA_ADDRESSES: cluster.addresses.join(),
      TRANCA_CA: ca,
      TRANCA_CERT: cert,
      TRANCA_KEY: key,
      TRANCA_URL: gatewayUrl,
      ERP_GATEWAY_CERT: cluster.gatewayCertificate,
      TRANCA_TOKEN: cluster.token,
      ERP_VENDOR_KEY: cluster.vendorPublicKey,
      ERP_EMERGENCY_KEY: this.#emergencyKey,
      ERP_TTL_MS: String(limits.sessionTtlMs),
      ERP_EMERGENCY_MS: String(limits.emergencyAfterMs),
    }
  }

  /** Starts a worker. Its invoices have `client` in the column of that name. */
  async start(client: string, program: Program): Promise<Worker> {
    const trap = await Trap.open(this.postgres.address)
    if (this.signal.aborted) trap.close()
    this.signal.throwIfAborted()
    const env = { ...this.#env, ERP_JOURNAL: join(dirname(this.#emergencyKey), client) }
    const [name, log] = [`${client}-${++this.#starts}`, join(this.#directory, `${client}.log`)]
    const worker = new Worker({ name, client, program, env, trap, log })
    this.workers.add(worker)
    void worker.ended.then((code) => {
      this.workers.delete(worker)
      if (code !== null && code !== 0) this.crashes.push(`${worker.name} ended with exit code ${code}`)
    })
    return worker
  }

  writeEmergencyKey(): void {
    this.cluster.writeEmergencyKey(this.#emergencyKey)
  }

  async killWorkers(): Promise<void> {
    await Promise.all([...this.workers].map((worker) => worker.kill()))
  }

  /** Resolves when each of the clients has committed this many new invoices, with or without the cluster. */
  async whenPosted(clients: readonly string[], { count = 1, isEmergency = false } = {}): Promise<void> {
    const [{ last }] = (await this.postgres.query('SELECT coalesce(max(id), 0) AS last FROM invoice')) as [
      { last: string },
    ]
    const sql = `SELECT client FROM invoice WHERE id > ${last} AND is_emergency = ${isEmergency}
      GROUP BY client HAVING count(*) >= ${count}`
    await this.until(async () => {
      const posted = (await this.postgres.query<{ client: string }>(sql)).map(({ client }) => client)
      const idle = clients.filter((client) => !posted.includes(client))
      return idle.length === 0 ? undefined : `no invoices of ${idle.join(', ')}`
    })
  }

  /** Asks until nothing is missing any more. @throws StallError with what is missing */
  async until(missing: () => Promise<string | undefined>): Promise<void> {
    const endMs = performance.now() + limits.stallMs
    for (;;) {
      const what = await missing()
      if (what === undefined) return
      if (performance.now() > endMs) throw new StallError(what)
      await delay(limits.pollMs, undefined, { signal: this.signal })
    }
  }

  /** @throws StallError if the work does not end in time */
  async inTime<T>(work: Promise<T>, missing: string): Promise<T> {
    const done = new AbortController()
    const signal = AbortSignal.any([this.signal, done.signal])
    const stall = delay(limits.stallMs, undefined, { signal }).then(() =>
      Promise.reject(new StallError(missing)),
    )
    try {
      return await Promise.race([work, stall])
    } finally {
      done.abort()
    }
  }
}
