import { isUtf8 } from 'node:buffer'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { expect, expecting } from '@tranca/messages'
import { TrancaError } from '@tranca/protocol'
import { parseCookie } from 'cookie'
import { acceptedLanguage, type Language } from './language.ts'
import { limits } from './limits.ts'
import { badField, HttpError, problemOf } from './problem.ts'

/** The sentence for people about an error. */
export type Explain = (error: unknown, language: Language) => string

/**
 * Matches the path and query of a request. A caller that takes the server for a proxy sends a whole URL (RFC 9112,
 * 3.2.2).
 */
const target = /^(?:https?:\/\/[^/?#]*)?([^?#]*)(?:\?([^#]*))?/i
const loopback = /^(127\.|::1$|::ffff:127\.)/
const plainText = /^[\w@./ -]*$/
const jsonType = /^application\/(?:[\w.+-]+\+)?json\b/i

/** One request and its answer. */
export class Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly method: string
  /** The path as it was sent. Dots are not resolved, because a name may consist of dots. */
  readonly path: string
  readonly #explain: Explain
  readonly #queryText: string
  #query: URLSearchParams | undefined
  #signal: AbortSignal | undefined

  constructor(request: IncomingMessage, response: ServerResponse, explain: Explain) {
    this.request = request
    this.response = response
    this.method = request.method ?? 'GET'
    this.#explain = explain
    const [, path, query = ''] = target.exec(request.url ?? '')!
    this.path = path || '/'
    this.#queryText = query
  }

  /** @throws HttpError if the query is not URL-encoded, or if it has a name twice */
  get query(): URLSearchParams {
    this.#query ??= readQuery(this.#queryText)
    return this.#query
  }

  /** True if the caller has disconnected before it had its answer. */
  get isGone(): boolean {
    const { request, response } = this
    return (response.closed || request.socket.destroyed) && !response.writableFinished
  }

  /** Fires when the caller is gone. */
  get signal(): AbortSignal {
    if (this.#signal !== undefined) return this.#signal
    const gone = new AbortController()
    if (this.isGone) gone.abort()
    this.response.on('close', () => {
      if (this.isGone) gone.abort()
    })
    this.#signal = gone.signal
    return gone.signal
  }

  /** Calls `end` when the exchange has ended, or at once if it already has. */
  onEnd(end: () => void): void {
    if (this.response.closed) end()
    else this.response.on('close', end)
  }

  /**
   * Returns a signal that fires when the exchange has ended, or after `ms`. It avoids `AbortSignal.any`, whose timeout
   * can be garbage collected.
   */
  endOrAfter(ms: number): AbortSignal {
    const over = new AbortController()
    const end = () => {
      clearTimeout(timer)
      over.abort()
    }
    const timer = setTimeout(end, ms)
    this.onEnd(end)
    return over.signal
  }

  get language(): Language {
    return acceptedLanguage(this.header('accept-language'))
  }

  /**
   * The caller's address, for limits and messages. `X-Forwarded-For` counts only from a proxy on this machine, because
   * other machines could write anything there.
   */
  get remote(): string {
    const peer = this.request.socket.remoteAddress ?? ''
    const forwarded = loopback.test(peer) ? this.header('x-forwarded-for') : undefined
    return forwarded?.split(',').at(-1)?.trim().slice(0, 64) || peer
  }

  header(name: string): string | undefined {
    const value = this.request.headers[name]
    return Array.isArray(value) ? value[0] : value
  }

  cookie(name: string): string | undefined {
    return parseCookie(this.header('cookie') ?? '')[name]
  }

  /**
   * Reads a header that may hold a person's name. It may be UTF-8, or percent-encoded because many libraries send only
   * ASCII.
   */
  textHeader(name: string): string | undefined {
    const value = this.header(name)
    if (value === undefined) return undefined
    if (plainText.test(value)) return value
    // A repeated header is refused, because Node joins its values with a comma, which a name may contain too.
    if (value.includes(', ') && this.request.headersDistinct[name]!.length > 1) {
      throw badField(name, value, expect('headerOnce'))
    }
    const utf8 = Buffer.from(value, 'latin1').toString('utf8')
    const text = utf8.includes('\uFFFD') ? value : utf8
    try {
      return decodeURIComponent(text)
    } catch {
      return text
    }
  }

  /**
   * The body as an object; no body is `{}`. Nothing may stand in the address: it would have no effect, and addresses are logged.
   *
   * @throws HttpError
   */
  async json(sizeMax: number = limits.bodySizeMax): Promise<Readonly<Record<string, unknown>>> {
    if (this.#queryText !== '') {
      const [name = '(query)'] = this.query.keys()
      throw badField(name, 'a part of the address', expect('inBody'))
    }
    const encoding = this.header('content-encoding') ?? 'identity'
    if (encoding !== 'identity') {
      const detail = { field: 'Content-Encoding', value: encoding, ...expecting(expect('uncompressed')) }
      throw new HttpError(415, 'invalid', 'the body must not be compressed', detail)
    }
    const text = await this.text(sizeMax)
    if (text === '') return {}
    const type = this.header('content-type')
    if (!jsonType.test(type ?? '')) {
      throw new HttpError(415, 'invalid', 'the body must be JSON', {
        field: 'Content-Type',
        value: type ?? 'nothing',
        expected: 'application/json',
      })
    }
    let value: unknown
    try {
      value = JSON.parse(text)
    } catch (error) {
      throw badField('(body)', text, expect('json', { reason: (error as Error).message }))
    }
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw badField('(body)', Array.isArray(value) ? 'an array' : value, expect('jsonObject'))
    }
    if (isDeeper(value, limits.jsonLevelsMax)) {
      throw badField('(body)', 'too many levels', expect('levelsMax', { max: limits.jsonLevelsMax }))
    }
    return value as Readonly<Record<string, unknown>>
  }

  send(status: number, value: unknown): void {
    if (value === undefined) {
      this.response.writeHead(204).end()
      return
    }
    this.#end(status, 'application/json', JSON.stringify(value))
  }

  fail(error: unknown): void {
    if (this.response.headersSent) {
      this.response.destroy()
      return
    }
    const { status, body, retryAfterS } = problemOf(error)
    if (retryAfterS !== undefined) this.response.setHeader('retry-after', retryAfterS)
    if (status === 401) this.response.setHeader('www-authenticate', 'Bearer')
    if (status === 405) this.response.setHeader('allow', String(body.expected))
    const isRenamed = error instanceof TrancaError && error.code !== body.type
    const meant = isRenamed ? new HttpError(status, body.type, error.message, error.detail) : error
    const full = { ...body, detail: this.#explain(meant, this.language) }
    this.#end(status, 'application/problem+json', JSON.stringify(full))
  }

  #end(status: number, type: string, body: string): void {
    if (this.isGone) return
    const size = Buffer.byteLength(body)
    this.response.writeHead(status, {
      'content-type': type,
      'content-length': size,
      'cache-control': 'no-store',
    })
    this.response.end(this.method === 'HEAD' ? undefined : body)
  }

  /** The body as text. @throws HttpError */
  async text(sizeMax: number): Promise<string> {
    const bytes = await this.#read(sizeMax)
    // Invalid UTF-8 is refused. Each bad byte would become the same character, so two names could become one.
    if (!isUtf8(bytes)) throw badField('(body)', 'bytes of another encoding', expect('utf8'))
    const text = bytes.toString('utf8')
    return text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text
  }

  #read(sizeMax: number): Promise<Buffer> {
    const { request } = this
    const chunks: Buffer[] = []
    let size = 0
    return new Promise((resolve, reject) => {
      // If the caller has already disconnected, no event would ever end the wait.
      if (request.destroyed) {
        reject(new HttpError(400, 'invalid', 'the caller has gone'))
        return
      }
      request.on('data', (chunk: Buffer) => {
        size += chunk.length
        if (size <= sizeMax) {
          chunks.push(chunk)
          return
        }
        chunks.length = 0
        // The rest of the body is not read, so the connection cannot be used for another request.
        request.pause()
        this.response.shouldKeepAlive = false
        const detail = {
          field: '(body)',
          value: `${size} bytes`,
          ...expecting(expect('atMost', { max: sizeMax })),
        }
        reject(new HttpError(413, 'invalid', 'the body is too large', detail))
      })
      request.on('end', () => resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks)))
      request.on('error', reject)
    })
  }
}

/** The mark with which some Windows programs begin every text. */
const BYTE_ORDER_MARK = '\uFEFF'

/** Returns true if a value is nested deeper than `levels`. Later readers are recursive, and could overflow the stack. */
function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((inner) => isDeeper(inner, levels - 1))
}

function readQuery(text: string): URLSearchParams {
  try {
    decodeURIComponent(text)
  } catch {
    throw badField('(query)', text, expect('urlEncodedUtf8'))
  }
  const query = new URLSearchParams(text)
  for (const name of query.keys()) {
    const values = query.getAll(name)
    if (values.length > 1) throw badField(name, values.join(' and '), expect('oneValue'))
  }
  return query
}
