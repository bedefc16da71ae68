import {
  Agent,
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
  request as send,
} from 'node:http'
import { Agent as SecureAgent } from 'node:https'
import { type BlockList, isIP, type Socket } from 'node:net'
import { urlToHttpOptions } from 'node:url'
import { HttpError } from '@tranca/http'
import { readPem } from '@tranca/tool/saved-file'
import { limits } from '../limits.ts'
import type { GateUri } from './config.ts'
import { declaresBody, requestHeaders } from './headers.ts'

export interface TargetResponse {
  readonly message: IncomingMessage
  /** The socket to the service, if the service has accepted a WebSocket handshake. */
  readonly tunnel?: Socket
}

/** A request that is being forwarded to its target service. */
export interface Forwarded {
  /** Resolves when the headers of the service's response arrive. Rejects with an `HttpError`. */
  readonly answer: Promise<TargetResponse>
  /** Aborts the forwarded request and its response. */
  cancel(): void
}

/** A service behind the reverse proxy, with the pool of connections to that service. */
export class Target {
  readonly #uri: GateUri
  readonly #proxies: BlockList
  readonly #agent: Agent
  readonly #options: RequestOptions

  constructor(uri: GateUri, proxies: BlockList) {
    this.#uri = uri
    this.#proxies = proxies
    const address = urlToHttpOptions(new URL(uri.target))
    // The timeout makes Node.js close an idle connection before the service closes it.
    const settings = { keepAlive: true, noDelay: true, timeout: limits.targetIdleMs }
    const name = address.hostname ?? ''
    // Verify the service's certificate against the configured host name. By default Node.js would take the name from
    // the `Host` header, which the caller controls.
    const tls = { servername: isIP(name) === 0 ? name : '', ca: uri.ca && readPem(uri.ca) }
    this.#agent =
      address.protocol === 'https:' ? new SecureAgent({ ...settings, ...tls }) : new Agent(settings)
    this.#options = { ...address, agent: this.#agent }
  }

  /**
   * Forwards a request with its body to the service. The time limit for the response is counted from the last byte of
   * the request that the service accepted.
   */
  forward(request: IncomingMessage, isWebSocket: boolean): Forwarded {
    const upgrade = isWebSocket && { Connection: 'Upgrade', Upgrade: 'websocket' }
    const headers = { ...requestHeaders(request, this.#proxies), ...upgrade }
    // Pass the request's path on unchanged. If parsed as a URL, a path that begins with two slashes would name another
    // host.
    const options = { ...this.#options, method: request.method, path: request.url, headers }
    const hasBody = !isWebSocket && declaresBody(request)
    let mayRepeat = !hasBody && onlyReads(request)
    let sent: ClientRequest
    let timer: NodeJS.Timeout
    const cancel = () => {
      mayRepeat = false
      clearTimeout(timer)
      sent.destroy()
    }
    const answer = new Promise<TargetResponse>((resolve, reject) => {
      const begin = (begun: TargetResponse) => {
        mayRepeat = false
        clearTimeout(timer)
        resolve(begun)
      }
      const fail = (error: HttpError) => {
        reject(error)
        cancel()
      }
      const attempt = () => {
        sent = send(options)
        sent.on('response', (message) => begin({ message }))
        sent.on('error', (error) => {
          // The service may have closed an idle connection just as the proxy reused it. In that case, retry the request
          // if a retry is safe.
          if (mayRepeat && sent.reusedSocket) attempt()
          else fail(new HttpError(502, 'serviceDown', `${this.#uri.target}: ${error.message}`))
        })
        if (isWebSocket) {
          sent.on('upgrade', (message, tunnel, rest) => {
            tunnel.on('error', () => tunnel.destroy()).unshift(rest)
            begin({ message, tunnel })
          })
        }
        if (!hasBody) return void sent.end()
        request.on('data', () => timer.refresh()).pipe(sent)
        // When the request to the service closes, drain the rest of the caller's body. A service may respond before it
        // has read the whole body, and many callers read the response only after they have sent everything.
        sent.on('close', () => request.unpipe(sent).resume())
      }
      attempt()
      timer = setTimeout(
        () => fail(this.#timedOut(hasBody && !request.complete && !request.isPaused())),
        this.#uri.timeoutMs,
      )
    })
    // Prevent an unhandled rejection. If the license is refused first, `answer` is never awaited.
    answer.catch(() => undefined)
    return { answer, cancel }
  }

  close(): void {
    this.#agent.destroy()
  }

  #timedOut(isCallerSilent: boolean): HttpError {
    const { target, timeoutMs } = this.#uri
    if (!isCallerSilent)
      return new HttpError(504, 'serviceDown', `${target} did not answer within ${timeoutMs} ms`)
    const detail = { field: '(body)', value: 'incomplete', expected: `more of it within ${timeoutMs} ms` }
    return new HttpError(408, 'invalid', 'the body of the request has stopped', detail)
  }
}

export const onlyReads = ({ method }: IncomingMessage): boolean => method === 'GET' || method === 'HEAD'
