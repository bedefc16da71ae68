import { readFileSync } from 'node:fs'
import { choosePorts } from '@tranca/dev-cluster'
import { CommitProxy } from '../rig/commit-proxy.ts'
import { ErpServer } from '../rig/server.ts'
import type { Site } from './site.ts'

interface Launch {
  readonly name: string
  readonly database: string
  readonly workers: number
  /** It reaches PostgreSQL without the proxy. */
  readonly isDirect?: boolean
}

/** Odoo with prefork workers. */
export class OdooServer extends ErpServer {
  readonly database: string
  readonly #command: readonly string[]
  readonly #env: Site['env']

  private constructor(site: Site, launch: Launch, [http, gevent]: readonly number[], proxy: CommitProxy) {
    const { name, database, workers, isDirect } = launch
    super(name, http!, proxy, site.directory)
    this.database = database
    this.#command = [
      ...site.command,
      `--database=${database}`,
      `--workers=${workers}`,
      `--http-port=${http}`,
      `--gevent-port=${gevent}`,
    ]
    this.#env = isDirect ? site.env : { ...site.env, PGPORT: String(proxy.port) }
  }

  /** Starts a server, which ends with the drill. */
  static async open(site: Site, launch: Launch): Promise<OdooServer> {
    const ports = (await choosePorts('free', 2)).map(({ client }) => client)
    const proxy = await CommitProxy.open(site.postgres.address, ['INSERT INTO "sale_order"'])
    const server = new OdooServer(site, launch, ports, proxy)
    site.defer(() => server.close())
    await server.start(site.signal)
    return server
  }

  get log(): string {
    return readFileSync(this.logFile, 'utf8')
  }

  /** How often Odoo has repeated a transaction after a conflict. */
  get repeatCount(): number {
    return this.log.split(' tries left, ').length - 1
  }

  start(signal: AbortSignal): Promise<void> {
    return this.launch(this.#command, this.#env, signal)
  }

  /** The server starts new ones. */
  killWorkers(): void {
    const children = readFileSync(`/proc/${this.pid}/task/${this.pid}/children`, 'utf8')
    for (const pid of children.match(/\d+/g) ?? []) process.kill(Number(pid), 'SIGKILL')
  }

  override async kill(): Promise<void> {
    if (!this.isRunning) return
    this.freeze()
    this.killWorkers()
    await super.kill()
  }
}
