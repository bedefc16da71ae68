// @ts-check
// node serve.mjs [PORT]: a web server for the folder that contains this script, reachable only from this machine. The
// built manual site includes this script, because the site's search does not work in pages opened via file://.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { dirname, extname, join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

const folder = dirname(fileURLToPath(import.meta.url))
const types = new Map([
  ['.html', 'text/html; charset=utf-8'],
  ['.js', 'text/javascript; charset=utf-8'],
  ['.css', 'text/css; charset=utf-8'],
  ['.json', 'application/json'],
  ['.svg', 'image/svg+xml'],
  ['.png', 'image/png'],
])

/**
 * @param {string} url
 * @throws Error if the folder has no such file
 */
async function fileAt(url) {
  const path = decodeURIComponent(new URL(url, 'http://localhost').pathname)
  const file = join(folder, path.replace(/\/$/, '/index.html'))
  if (!file.startsWith(folder + sep)) throw new Error(`${path}: outside the site`)
  return { type: types.get(extname(file)) ?? 'text/plain; charset=utf-8', content: await readFile(file) }
}

const server = createServer((request, response) => {
  /** @type {(status: number) => (file: { type: string, content: Buffer }) => unknown} */
  const send = (status) => (file) =>
    response.writeHead(status, { 'content-type': file.type }).end(file.content)
  fileAt(request.url ?? '/')
    .then(send(200), () => fileAt('/404.html').then(send(404)))
    .catch(() => response.writeHead(404).end())
})

const [port = '4173'] = process.argv.slice(2)
if (!/^\d+$/.test(port) || Number(port) > 65535) {
  console.error(`port "${port}": expected a number up to 65535. Usage: node serve.mjs [PORT]`)
  process.exit(2)
}
server.on('error', (error) => {
  console.error(`${error.message}. Name another port: node serve.mjs PORT`)
  process.exitCode = 1
})
server.listen(Number(port), '127.0.0.1', () => {
  const address = /** @type {import('node:net').AddressInfo} */ (server.address())
  console.log(`English:   http://127.0.0.1:${address.port}/`)
  console.log(`Português: http://127.0.0.1:${address.port}/pt-BR/`)
})
