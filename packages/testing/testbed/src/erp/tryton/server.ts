import { choosePorts } from '@tranca/dev-cluster'
import type { PostgresAddress } from '../../postgres.ts'
import { CommitProxy } from '../rig/commit-proxy.ts'
import { ErpServer } from '../rig/server.ts'
import type { Env, Installation } from './installation.ts'

export const DATABASE = 'erp'
/** After this time PostgreSQL ends the transaction of a frozen server. */
const IDLE_TIMEOUT_S = 10
const DRAWS = ['UPDATE "ir_sequence_strict"', 'INSERT INTO tranca_turns']

/** What differs from a server of the drill. */
interface Launch {
  readonly script?: string
  readonly database?: string
  readonly env?: Env
}

/** One `trytond` process. */
export class TrytonServer extends ErpServer {
  readonly #installation: Installation

  private constructor(name: string, port: number, proxy: CommitProxy, installation: Installation) {
    super(name, port, proxy, installation.directory)
    this.#installation = installation
  }

  /** The process begins with `start`. */
  static async open(
    name: string,
    installation: Installation,
    postgres: PostgresAddress,
  ): Promise<TrytonServer> {
    const [ports] = await choosePorts('free', 1)
    return new TrytonServer(name, ports!.client, await CommitProxy.open(postgres, DRAWS), installation)
  }

  async start(signal: AbortSignal, launch: Launch = {}): Promise<void> {
    const { script = '/usr/bin/trytond', database = DATABASE } = launch
    const { python } = this.#installation
    const env = {
      ...this.#installation.env(this.proxy.port),
      PGSSLMODE: 'disable',
      TRYTOND_WEB__LISTEN: new URL(this.url).host,
      TRYTOND_TRANCA__IDLE_TIMEOUT: String(IDLE_TIMEOUT_S),
      TRYTOND_TRANCA__SIDE_BY_SIDE: 'True',
      ...launch.env,
    }
    await this.launch(this.#installation.command(python, [script, '-v', '-d', database]), env, signal)
  }
}
