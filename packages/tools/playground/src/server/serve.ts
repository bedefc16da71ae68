import { readFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { fileURLToPath } from 'node:url'

const pages = new URL('../../pages/', import.meta.url)
const types: Readonly<Record<string, string>> = {
  'index.html': 'text/html; charset=utf-8',
  'main.js': 'text/javascript; charset=utf-8',
  'look.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
}

/**
 * Serves the page on this machine only. Any other web server does as well: there are four files, and nothing to ask.
 *
 * @param port 0: any that is free
 */
export function servePages(port: number): Promise<{ readonly url: string; readonly server: Server }> {
  const server = createServer((request, response) => {
    const name = request.url === '/' ? 'index.html' : (request.url ?? '').slice(1)
    const type = types[name]
    if (type === undefined) {
      response.writeHead(404).end()
      return
    }
    readFile(fileURLToPath(new URL(name, pages))).then(
      (bytes) => {
        const headers = { 'content-type': type, 'content-security-policy': "default-src 'self'" }
        response.writeHead(200, headers).end(bytes)
      },
      () => response.writeHead(500).end('the page is not built: npm run build'),
    )
  })
  return new Promise((resolve, reject) => {
    server.on('error', reject)
    server.listen(port, '127.0.0.1', () => {
      const address = server.address()
      const at = typeof address === 'object' ? address?.port : port
      resolve({ url: `http://127.0.0.1:${at}`, server })
    })
  })
}
