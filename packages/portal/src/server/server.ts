import type { IncomingMessage, ServerResponse } from 'node:http'
import { fileURLToPath } from 'node:url'
import {
  Attempts,
  Exchange,
  HttpError,
  type Listening,
  listen,
  Safety,
  type ServerCredentials,
  type Site,
  secure,
  sendPage,
} from '@tranca/http'
import { loggerOf } from '@tranca/http/log'
import { REQUEST_CODE_PATH } from '@tranca/license-key/activation'
import { FieldError } from '@tranca/license-key/shape'
import { answerOverHttp, isForClusters } from '../protocol/http.ts'
import { answerValidation, VALIDATION_PATH } from '../protocol/validation.ts'
import { invalidField } from '../refusals.ts'
import type { Service } from '../service.ts'
import { answerPages, isForPages } from './answers.ts'
import { openApi } from './openapi.ts'
import { SignIns } from './sign-ins.ts'

export interface ServerOptions {
  /** The address to listen on, as `host:port`. */
  readonly listen: string
  /** The TLS credentials. Without them the server uses plain HTTP, for loopback or a proxy on the same machine. */
  readonly credentials?: ServerCredentials | undefined
}

/** The static pages, as `npm run build` makes them. */
const site: Site = { path: '/portal/', directory: fileURLToPath(new URL('../../pages', import.meta.url)) }

export interface PortalServer {
  readonly url: string
  close(): Promise<void>
}

/** Serves pages, their data, and the requests of clusters. */
export async function startServer(service: Service, options: ServerOptions): Promise<PortalServer> {
  const { hostname, origin, protocol } = new URL(service.settings.url)
  const safety = new Safety([hostname], origin)
  const isTls = options.credentials !== undefined
  const activations = new Attempts(service.now)
  const signIns = new SignIns(service, protocol === 'https:')
  const answer = async (exchange: Exchange): Promise<void> => {
    safety.check(exchange.request.headers)
    // One address serves clusters of both kinds: those with an installation id, and those with a hardlock.
    if (exchange.path === VALIDATION_PATH || (exchange.path === '/' && exchange.method === 'POST')) {
      return answerValidation(service, exchange)
    }
    // The link of a request code has the code after `#`, so the code stays in the browser and never arrives here.
    if (exchange.path === `/${REQUEST_CODE_PATH}`) {
      exchange.response.writeHead(302, { location: `${site.path}${REQUEST_CODE_PATH}` }).end()
      return
    }
    if (exchange.path === '/') {
      exchange.response.writeHead(302, { location: site.path }).end()
      return
    }
    if (exchange.path === '/v1/openapi.json') return exchange.send(200, openApi())
    if (exchange.path === '/livez') return exchange.send(200, { ok: true })
    if (isForClusters(exchange.path)) return answerOverHttp(service, activations, exchange)
    if (isForPages(exchange.path)) return answerPages(signIns, exchange)
    if (`${exchange.path}/`.startsWith(site.path)) return sendPage(exchange, site)
    throw new HttpError(404, 'unknown', `there is nothing at '${exchange.path}'`)
  }
  const listening: Listening = await listen(
    options.listen,
    options.credentials,
    (request: IncomingMessage, response: ServerResponse) => {
      secure(response, protocol === 'https:')
      const exchange = new Exchange(request, response, messageOf)
      answer(exchange).catch((error: unknown) => {
        const isKnown = error instanceof Error && 'code' in error && error instanceof HttpError
        if (!isKnown && !(error instanceof FieldError))
          loggerOf(service.log).error({ err: error }, `${exchange.method} ${exchange.path}`)
        if (exchange.isGone) return
        exchange.fail(error instanceof FieldError ? invalidField(error) : error)
      })
    },
  )
  const host = options.listen.replace(/:\d+$/, '')
  return {
    url: `http${isTls ? 's' : ''}://${host}:${listening.port}`,
    close: () => listening.close(),
  }
}

const messageOf = (error: unknown): string =>
  error instanceof HttpError ? error.message : 'the service has a defect'
