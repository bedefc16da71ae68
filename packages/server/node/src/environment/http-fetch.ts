import { once } from 'node:events'
import { type IncomingMessage, request as plainRequest } from 'node:http'
import { type RequestOptions, request as secureRequest } from 'node:https'
import { checkServerIdentity, getCACertificates } from 'node:tls'
import { HttpsProxyAgent } from 'https-proxy-agent'
import type { Fetch, FetchRequest } from './fetch.ts'

// This module exists because Node's built-in fetch accepts no proxy and no additional certificate authorities. Many
// companies need both: their machines reach the internet only through a proxy, which presents certificates from the
// company's own authority.

/**
 * Sends an HTTP request with JSON to an external server, such as the vendor's service or a webhook. It follows no
 * redirects, so it contacts only the configured address. It rejects with a code such as `PROXY_407` if the proxy
 * refuses the request.
 */
export const httpFetch: Fetch = async (url, asked) => {
  const { body, method = 'POST', sizeMax, signal } = asked
  const target = new URL(url)
  const isSecure = target.protocol === 'https:'
  const request = (isSecure ? secureRequest : plainRequest)(target, {
    method,
    headers: {
      accept: 'application/json',
      ...(method === 'POST' && {
        'content-type': 'application/json',
        'content-length': Buffer.byteLength(body),
      }),
    },
    signal,
    agent: false,
    // Only HTTPS requests use the proxy and TLS options. A plain HTTP URL is assumed to point to this machine or its
    // local network, and so to need no proxy.
    ...(isSecure && tlsOptions(target, asked)),
  })
  // Turn a refusal by the proxy into an error. The proxy agent would return the refusal as if it were the response of
  // the target server.
  request.once('proxyConnect', ({ statusCode }: { readonly statusCode: number }) => {
    if (statusCode === 200) return
    const code = `PROXY_${statusCode}`
    request.emit('error', Object.assign(new Error(`the proxy refuses with status ${statusCode}`), { code }))
  })
  // The first error of the request rejects the wait for the response. This listener ignores later errors, which come
  // from closing the connection.
  request.on('error', () => {})
  try {
    request.end(body)
    const [response] = (await once(request, 'response', { signal })) as [IncomingMessage]
    const chunks: Buffer[] = []
    let size = 0
    for await (const chunk of response as AsyncIterable<Buffer>) {
      size += chunk.length
      if (size > sizeMax) throw new RangeError(`an answer of more than ${sizeMax} bytes`)
      chunks.push(chunk)
    }
    return { status: response.statusCode ?? 0, body: Buffer.concat(chunks).toString() }
  } finally {
    request.destroy()
  }
}

function tlsOptions(target: URL, { proxy = {}, signal }: FetchRequest): RequestOptions {
  const ca = proxy.ca === undefined ? undefined : [...getCACertificates(), proxy.ca]
  if (proxy.url === undefined) return { ca }
  const headers =
    proxy.login === undefined
      ? {}
      : { 'Proxy-Authorization': `Basic ${Buffer.from(proxy.login).toString('base64')}` }
  const host = target.hostname.replace(/^\[|\]$/g, '')
  return {
    ca,
    // The agent gets the abort signal too, so that an abort also closes the connection to a proxy that never responds.
    agent: new HttpsProxyAgent(proxy.url, { ca, headers, signal }),
    // Check the certificate against the target host explicitly. If the target is an IP address, the proxy agent passes
    // no server name to TLS, and Node would check against the proxy's name.
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  }
}
