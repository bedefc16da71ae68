import type { ServerResponse } from 'node:http'
import { isIP } from 'node:net'
import { expect } from '@tranca/messages'
import { badField, HttpError } from './problem.ts'

/**
 * What keeps a page in somebody's browser from doing anything here (docs/security.md):
 *
 * - `Host` must be a name of this service. A foreign page can make its own name point to this address, and then
 *   its requests look as if they came from here; with an IP address as the host this is impossible.
 * - `Origin`, if the browser sends it, must be this service. There is no CORS.
 */
export class Safety {
  readonly #names: ReadonlySet<string>
  readonly #origin: string | undefined
  /** The last accepted `Host`. It is cached, because nearly all requests have the same one. */
  #host = ''

  /**
   * @param names host names of this service, without port; `*.example.com` stands for one label more
   * @param origin where browsers find it, if that is known: a proxy may put its own address into `Host`
   */
  constructor(names: readonly string[], origin?: string) {
    this.#origin = origin
    this.#names = new Set(['localhost', ...names.map((name) => name.toLowerCase())])
  }

  /** @throws HttpError */
  check(headers: {
    readonly host?: string | undefined
    readonly origin?: string | undefined
    readonly 'sec-fetch-site'?: string | string[] | undefined
    readonly 'sec-fetch-mode'?: string | string[] | undefined
  }): void {
    const { host = '', origin } = headers
    if (host === '') throw badField('Host', undefined, expect('ownHost'))
    if (!this.#isOurs(host)) {
      const detail = { field: 'Host', value: host, expected: [...this.#names].join(', ') }
      throw new HttpError(403, 'wrongHost', `'${host}' is no name of this service`, detail)
    }
    const foreign =
      origin !== undefined && origin !== this.#origin && origin.replace(/^https?:\/\//, '') !== host
    // Another site may link to this one, but its scripts may not send requests here.
    const isNavigation = headers['sec-fetch-mode'] === 'navigate'
    if (foreign || (headers['sec-fetch-site'] === 'cross-site' && !isNavigation)) {
      const detail = { field: 'Origin', value: origin ?? 'another site', expected: host }
      throw new HttpError(403, 'wrongOrigin', 'pages of other sites may not use this service', detail)
    }
  }

  #isOurs(host: string): boolean {
    if (host === this.#host) return true
    const name = host.replace(/:\d+$/, '').toLowerCase()
    const isAddress = isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0
    const isOurs = isAddress || this.#names.has(name) || this.#names.has(name.replace(/^[^.]+/, '*'))
    if (isOurs) this.#host = host
    return isOurs
  }
}

/** Sets the security headers that every answer needs, pages and data alike. */
export function secure(response: ServerResponse, isTls: boolean): void {
  response.setHeader(
    'content-security-policy',
    "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
  )
  response.setHeader('x-content-type-options', 'nosniff')
  response.setHeader('referrer-policy', 'no-referrer')
  response.setHeader('cross-origin-opener-policy', 'same-origin')
  response.setHeader('cross-origin-resource-policy', 'same-origin')
  if (isTls) response.setHeader('strict-transport-security', 'max-age=31536000')
}
