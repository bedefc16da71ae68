import type { IncomingMessage, ServerResponse } from 'node:http'
import type { TLSSocket } from 'node:tls'
import {
  Exchange,
  type Explain,
  HttpError,
  type Listening,
  listen,
  Safety,
  type ServerCredentials,
  type Site,
  secure,
  sendPage,
} from '@tranca/http'
import { type Log, loggerOf } from '@tranca/http/log'
import type { Scope } from '@tranca/protocol'
import type { Logger } from 'pino'
import { AuditTrail } from './callers/audit-trail.ts'
import type { Caller, Cluster } from './callers/caller.ts'
import { Callers, revocationIn } from './callers/callers.ts'
import type { People } from './callers/people.ts'
import { SignIns } from './callers/sign-ins.ts'
import { Emergency, type EmergencyOptions } from './emergency/emergency.ts'
import { explainError } from './explain.ts'
import { addOpenApi } from './openapi/routes.ts'
import { type Endpoint, Router } from './routes/router.ts'
import { addRoutes, counted } from './routes/routes.ts'
import { addSignInRoutes } from './routes/sign-in.ts'

export interface GatewayOptions {
  /** `host:port` */
  readonly listen: string
  readonly cluster: Cluster
  /** Undefined: plain HTTP, for loopback. */
  readonly credentials?: ServerCredentials | undefined
  /** Names by which browsers may call it, besides IP addresses and `localhost`. */
  readonly hosts?: readonly string[]
  /** Default: the message of the error, in English. */
  readonly explain?: Explain
  readonly sites?: readonly Site[]
  /** Further paths, such as those with the data of the web pages. */
  readonly routes?: readonly ExtraRoute[]
  /** Told when a page may have changed something: it looks again at once, and wants to see it. */
  readonly onPageChange?: () => void
  /** Who may sign in with a password. Default: people sign in with tokens only. */
  readonly people?: People
  /** Grants licenses while no leader answers. Default: never. */
  readonly emergency?: EmergencyOptions | undefined
  /** Gets defects, and what happens in an emergency. Default: nothing is logged. */
  readonly log?: Log
  /** Told of errors that are defects. */
  readonly onDefect?: (error: unknown, where: string) => void
}

/** A path that somebody else answers. */
export interface ExtraRoute {
  readonly method: 'GET' | 'POST'
  readonly path: string
  /** Anybody may ask, without credentials; `caller` is then the gateway itself, with all its rights. */
  readonly isOpen?: boolean
  /** A caller that is limited to namespaces is denied `cluster`. Default: `cluster`, and `public` with `isOpen`. */
  readonly scope?: Scope
  readonly answer: (exchange: Exchange, caller: Caller) => Promise<void>
}

/** A running gateway. */
export class Gateway {
  readonly #options: GatewayOptions
  readonly #logger: Logger
  readonly #safety: Safety
  readonly #callers: Callers
  readonly #trail: AuditTrail
  readonly #router = new Router()
  readonly #isTls: boolean
  readonly #emergency: Emergency | undefined
  #listening: Listening | undefined

  constructor(options: GatewayOptions) {
    this.#options = options
    const { cluster, credentials, hosts = [], people, routes = [] } = options
    this.#logger = loggerOf(options.log)
    this.#isTls = credentials !== undefined
    this.#safety = new Safety(hosts)
    this.#trail = new AuditTrail(async () => (await this.#callers.own()).admin, this.#logger)
    const signIns = new SignIns(
      this.#isTls,
      people,
      async () => (await this.#callers.own()).admin,
      this.#trail,
    )
    this.#callers = new Callers(cluster, credentials, signIns, () => this.#emergency?.isActive === true)
    const own = () => this.#callers.own()
    this.#emergency =
      options.emergency &&
      new Emergency(
        { log: this.#logger, ...options.emergency },
        {
          ask: async (deadlineMs) => (await own()).admin.request({ op: 'license.validity' }, { deadlineMs }),
          withSession: async (work) => (await own()).withSession(work),
        },
      )
    addRoutes(this.#router, { callers: this.#callers, signIns, emergency: this.#emergency })
    addSignInRoutes(this.#router, { callers: this.#callers, signIns, trail: this.#trail })
    addOpenApi(this.#router)
    for (const { method, path, isOpen, scope = isOpen ? 'public' : 'cluster', answer } of routes) {
      this.#router.add(method, path, scope, async (exchange) => {
        const caller = await (isOpen ? this.#callers.own() : this.#callers.of(exchange))
        await counted(caller, () => answer(exchange, caller))
      })
    }
  }

  /** Where it listens: the port is the real one, also if 0 was asked for. */
  get url(): string {
    const host = this.#options.listen.replace(/:\d+$/, '')
    const shown = host === '0.0.0.0' || host === '[::]' ? 'localhost' : host
    return `http${this.#isTls ? 's' : ''}://${shown}:${this.#listening?.port ?? 0}`
  }

  /** All routes that it answers, without the static files. */
  get endpoints(): readonly Endpoint[] {
    return this.#router.endpoints
  }

  async start(): Promise<void> {
    const { credentials, listen: address } = this.#options
    this.#listening = await listen(address, credentials, (request, response) => {
      void this.#answer(request, response)
    })
  }

  async close(): Promise<void> {
    this.#emergency?.close()
    await this.#listening?.close()
    await this.#trail.close()
    await this.#callers.close()
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { explain = explainError, onDefect, onPageChange, sites = [] } = this.#options
    secure(response, this.#isTls)
    const exchange = new Exchange(request, response, explain)
    try {
      this.#safety.check(request.headers)
      const site = sites.find(({ path }) => `${exchange.path}/`.startsWith(path))
      if (site !== undefined) return await sendPage(exchange, site)
      const { target, parameters } = this.#router.find(exchange.method, exchange.path)
      // The nodes refuse a forwarded operation themselves, and write that into the audit trail.
      if (target.scope === 'cluster' && target.op === undefined) await this.#denyTenant(exchange)
      await target.handler(exchange, parameters)
      if (exchange.method !== 'GET' && exchange.header('tranca-page') !== undefined) onPageChange?.()
    } catch (error) {
      if (!(error instanceof Error && 'code' in error)) {
        const where = `${exchange.method} ${exchange.path}`
        this.#logger.error({ err: error, where }, 'a defect was caught; the gateway continues')
        onDefect?.(error, where)
      }
      this.#recordRefusal(exchange, error)
      if (!exchange.isGone) exchange.fail(error)
    }
  }

  /** @throws HttpError 403 for a caller that is limited to namespaces */
  async #denyTenant(exchange: Exchange): Promise<void> {
    const caller = await this.#callers.of(exchange)
    if ((await caller.rights()).namespaces === undefined) return
    const { role } = await caller.principal()
    throw new HttpError(403, 'denied', 'this needs the right to all namespaces', { role, namespace: '' })
  }

  /** A request that showed a token or a certificate in vain. */
  #recordRefusal(exchange: Exchange, error: unknown): void {
    if (!(error instanceof HttpError) || error.status !== 401 || exchange.path === '/v1/sign-in') return
    const certificate = (exchange.request.socket as Partial<TLSSocket>).getPeerX509Certificate?.()
    const revocation = revocationIn(error)
    if (revocation !== undefined) {
      this.#trail.record(exchange, { kind: 'connection.refused', ...revocation })
    } else if (exchange.header('authorization') !== undefined) {
      this.#trail.record(exchange, { kind: 'connection.refused', reason: 'badToken' })
    } else if (certificate !== undefined) {
      const name = /^CN=(.*)$/m.exec(certificate.subject ?? '')?.[1] ?? ''
      this.#trail.record(exchange, { kind: 'connection.refused', name, reason: 'badCertificate' })
    }
  }
}

/** Starts a gateway; resolves when it listens. */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  const gateway = new Gateway(options)
  await gateway.start()
  return gateway
}
