import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { extname, join, normalize, sep } from 'node:path'
import type { Exchange } from './exchange.ts'
import { HttpError } from './problem.ts'

/** Static pages: every file of a directory, below a path. */
export interface Site {
  /** The path of the site, such as `/monitor/`. It begins and ends with a slash. */
  readonly path: string
  readonly directory: string
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.txt': 'text/plain; charset=utf-8',
  '.webmanifest': 'application/manifest+json',
}

/**
 * Sends the file. A path without an extension is a page of the site itself (`/monitor/licenses`): it gets `index.html`.
 *
 * @throws HttpError 404, 405
 */
export async function sendPage(exchange: Exchange, { path, directory }: Site): Promise<void> {
  const { method, request, response } = exchange
  if (method !== 'GET' && method !== 'HEAD') {
    throw new HttpError(405, 'notAllowed', `${method} is not possible here`, { expected: 'GET, HEAD' })
  }
  const asked = decodePath(exchange.path.slice(path.length))
  const name = extname(asked) === '' ? 'index.html' : normalize(asked)
  const file = join(directory, name)
  const type = types[extname(name)]
  // Only files inside the directory are served, and only those of a known type.
  const isInside = file.startsWith(directory.endsWith(sep) ? directory : directory + sep)
  const found = isInside && type !== undefined ? await stat(file).catch(() => undefined) : undefined
  if (!found?.isFile()) throw new HttpError(404, 'notFound', `there is no page '${exchange.path}'`)
  const tag = `"${found.size.toString(36)}-${Math.floor(found.mtimeMs).toString(36)}"`
  // `no-cache` makes an open tab get the new files with its next load after an upgrade.
  const headers = { 'content-type': type!, 'cache-control': 'no-cache', etag: tag }
  if (hasVersion(request, tag)) {
    response.writeHead(304, headers).end()
    return
  }
  response.writeHead(200, { ...headers, 'content-length': found.size })
  if (method === 'HEAD') {
    response.end()
    return
  }
  const stream = createReadStream(file)
  stream.on('error', () => response.destroy())
  response.on('close', () => stream.destroy())
  stream.pipe(response)
}

/** Returns true if the caller already has this version. A compressing proxy puts `W/` before the tag. */
export function hasVersion({ headers }: IncomingMessage, tag: string): boolean {
  const known = headers['if-none-match']?.split(',').map((one) => one.trim().replace(/^W\//, '')) ?? []
  return known.includes(tag) || known.includes('*')
}

function decodePath(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return ''
  }
}
