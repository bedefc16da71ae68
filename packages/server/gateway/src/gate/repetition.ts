import { createHash } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { limits } from '../limits.ts'
import { endToEnd } from './headers.ts'

// This file computes digests to detect whether an HTTP request is a retry of another one. The request id alone is not
// enough, because many programs use one id for all calls of a page.

/**
 * Matches the headers that proxies, tracers and retry libraries set anew for each attempt. These headers are ignored
 * when requests are compared.
 */
const perAttemptHeaders =
  /^(?:date|via|forwarded|x-forwarded-.*|x-real-ip|x-request-(?:id|start)|trace(?:parent|state)|b3|x-b3-.*|x-envoy-.*|x-amzn-trace-id|.*(?:retry|attempt).*)$/

/**
 * Returns a digest of a request's id, method, URL and headers, for detecting retries. Returns undefined if the request
 * has no `Idempotency-Key` or `X-Request-Id`, because such a request is never treated as a retry.
 */
export function headDigestOf(request: IncomingMessage): string | undefined {
  const { headers, method, url } = request
  const id = headers['idempotency-key'] || headers['x-request-id']
  if (!id) return undefined
  const lines = Object.entries(endToEnd(request))
    .map(([name, values]) => [name.toLowerCase(), values] as const)
    .filter(([name]) => !perAttemptHeaders.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return digestOf(JSON.stringify([id, method, url, lines]))
}

/**
 * Computes the digest of a request's body while the body is being forwarded. Resolves to undefined if the body breaks
 * off.
 */
export function digestInPassing(request: IncomingMessage): Promise<string | undefined> {
  const hash = createHash('sha256')
  return new Promise((resolve) => {
    // Pause the request first. Otherwise the `data` listener would start the body flowing before the body is piped to
    // the target service.
    request.pause().on('data', (chunk: Buffer) => hash.update(chunk))
    request.once('end', () => resolve(hash.digest('base64'))).once('close', () => resolve(undefined))
  })
}

/**
 * Computes the digest of a request's body without consuming the body, so that it can still be forwarded. Resolves to
 * undefined if the body is too large or breaks off, or if `signal` is aborted.
 */
export function digestAhead(request: IncomingMessage, signal: AbortSignal): Promise<string | undefined> {
  const { repeatedBodySizeMax: max } = limits
  if (Number(request.headers['content-length']) > max) return Promise.resolve(undefined)
  return new Promise((resolve) => {
    const finish = (digest?: string) => {
      request.off('readable', look).off('close', giveUp)
      signal.removeEventListener('abort', giveUp)
      resolve(digest)
    }
    const giveUp = () => finish()
    const look = () => {
      // `read` returns null until more than `max` bytes are buffered or the body is complete.
      const body = request.read(max + 1) as Buffer | null
      if (body === null) return request.complete ? finish(digestOf('')) : undefined
      request.unshift(body)
      finish(body.length > max ? undefined : digestOf(body))
    }
    request.on('readable', look).on('close', giveUp)
    signal.addEventListener('abort', giveUp)
  })
}

const digestOf = (data: string | Buffer): string => createHash('sha256').update(data).digest('base64')
