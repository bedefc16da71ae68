import { createHash } from 'node:crypto'
import { hasVersion } from '@tranca/http'
import type { Router } from '../routes/router.ts'
import { openApi } from './document.ts'
import { apiPage, apiStyle } from './page.ts'

const html = 'text/html; charset=utf-8'
const texts: readonly (readonly [path: string, type: string, make: () => string])[] = [
  ['/v1/openapi.json', 'application/json', () => JSON.stringify(openApi(), null, 1)],
  ['/v1', html, apiPage],
  ['/v1/', html, apiPage],
  ['/v1/api.css', 'text/css; charset=utf-8', () => apiStyle],
]

/**
 * Adds the routes that serve the documentation of the `/v1` API, as OpenAPI JSON and as an HTML page. These routes need
 * no credentials.
 */
export function addOpenApi(router: Router): void {
  for (const [path, type, make] of texts) {
    // The response text and its ETag are generated on the first request, and then cached.
    let made: { readonly text: string; readonly etag: string } | undefined
    router.add('GET', path, 'public', ({ method, request, response }) => {
      made ??= withTag(make())
      const { text, etag } = made
      const headers = { 'content-type': type, 'cache-control': 'no-cache', etag }
      if (hasVersion(request, etag)) {
        response.writeHead(304, headers).end()
        return
      }
      response.writeHead(200, { ...headers, 'content-length': Buffer.byteLength(text) })
      response.end(method === 'HEAD' ? undefined : text)
    })
  }
}

function withTag(text: string): { readonly text: string; readonly etag: string } {
  return { text, etag: `"${createHash('sha256').update(text).digest('base64url').slice(0, 16)}"` }
}
