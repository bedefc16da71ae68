import { listenAddresses } from '../config/load.ts'
import type { NodeContext } from '../parts/context.ts'
import type { ListenWithRetry, Part } from '../parts/part.ts'
import type { Security } from '../security/security.ts'
import { type AdminServer, startAdminServer } from './http.ts'
import type { NodeReport } from './node-report.ts'
import { adminPages } from './pages.ts'

/** Serves health, status and metrics over HTTP, if the configuration has an address in `listen.admin`. */
export class AdminPort implements Part {
  readonly #context: NodeContext
  readonly #security: Security
  readonly #report: NodeReport
  #server: AdminServer | undefined
  #askedMs: number

  constructor(context: NodeContext, security: Security, report: NodeReport) {
    this.#context = context
    this.#security = security
    this.#report = report
    this.#askedMs = context.environment.clock.nowMs()
  }

  /**
   * The time since the last HTTP request for `/leader`, which a load balancer polls. If there was no such request, it
   * is the time since the member started.
   */
  get unaskedMs(): number {
    return Math.round(this.#context.environment.clock.nowMs() - this.#askedMs)
  }

  /** The TCP port of the admin HTTP server, or 0 if the server is not listening. */
  get port(): number {
    return this.#server?.port ?? 0
  }

  async listen(patiently: ListenWithRetry): Promise<void> {
    const { admin } = listenAddresses(this.#context.config)
    if (admin === undefined) return
    const pages = adminPages({
      health: (restriction) => this.#report.health(restriction),
      askedWhoLeads: () => {
        this.#askedMs = this.#context.environment.clock.nowMs()
      },
      status: () => this.#report.status(),
      metrics: (restriction) => this.#context.metrics.page(this.#context.config.cluster, restriction),
    })
    const allowTls12 = this.#context.config.balancer !== undefined
    this.#server = await patiently(admin, () =>
      startAdminServer(admin, pages, this.#security, { allowTls12 }),
    )
  }

  async stop(): Promise<void> {
    await this.#server?.close()
  }
}
