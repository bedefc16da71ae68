// Needs: python, java, dotnet, curl, nginx
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { request } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { nginxBlockOf, startNginx, temporaryFolder } from '@tranca/http/testing'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { REST, startGate } from './gate-kit.ts'

// Real clients get the same answers from a service directly, through the gate, and through nginx and the gate. Each program
// in real-clients/ takes requests as arguments, `METHOD URL SIZE WAY`, and prints `STATUS X-OWN BASE64` for each answer.

t.setTimeout(800_000)

const run = promisify(execFile)
const source = (name: string) => fileURLToPath(new URL(`../../test/real-clients/${name}`, import.meta.url))
const folder = temporaryFolder(t)

const cases: readonly (readonly [method: string, path: string, size: number, way: string, status: number])[] =
  [
    ['GET', '/rest/orders?name=Jo%C3%A3o&next=a%2Fb+c', 0, 'plain', 200],
    ['GET', '/rest/a%2Fb//c;v=1', 0, 'plain', 200],
    ['HEAD', '/rest/orders', 0, 'plain', 200],
    ['POST', '/rest/orders', 12, 'plain', 201],
    ['POST', '/rest/orders', 0, 'plain', 201],
    ['POST', '/rest/large', 3_000_000, 'plain', 201],
    ['PUT', '/rest/orders/1', 100_000, 'chunked', 200],
    ['PUT', '/rest/orders/1', 2_000, 'expect', 200],
    ['PATCH', '/rest/orders/1', 5, 'plain', 409],
    ['DELETE', '/rest/orders/1', 5, 'chunked', 200],
    ['DELETE', '/rest/orders/2', 0, 'plain', 204],
    ['OPTIONS', '/rest/orders', 0, 'plain', 200],
    ['GET', '/rest/moved', 0, 'plain', 302],
    ['GET', '/rest/broken', 0, 'plain', 500],
  ]
const summaryOf = (method: string, path: string, size: number) => `${method}|${path}|${size}`
const bodyOf = (summary: string) => Buffer.from(`ação ${summary}\n`.repeat(2_000))

const expected = cases.map(([method, path, size, , status]) => {
  const summary = summaryOf(method, path, size)
  const body = method === 'HEAD' || status === 204 ? '' : bodyOf(summary).toString('base64')
  return { status, own: `${summary}|01`, body }
})

/** Answers with what it has received. */
const service = createServer(async (request, response) => {
  const { method = '', url = '', headers } = request
  const summary = summaryOf(method, url, (await text(request)).length)
  const status = cases.find((one) => one[0] === method && one[1] === url)?.[4] ?? 404
  response.writeHead(status, { 'x-own': `${summary}|${headers.tenant_id}`, location: '/rest/orders' })
  response.end(bodyOf(summary))
})
await once(service.listen(0, '127.0.0.1'), 'listening')
t.teardown(() => service.close().closeAllConnections())
const target = `http://127.0.0.1:${(service.address() as AddressInfo).port}`
const { gate, until } = await startGate(t, { target }, { proxies: ['127.0.0.1'] })
const [port] = await freePorts(1)
const nginx = await startNginx(t, nginxBlockOf('http.md'), port!, gate.url)
const routes = { directly: target, 'through the gate': gate.url, 'through nginx and the gate': nginx.url }

/** The SDK's compiler alone: a project would take ten times as long. */
async function compileForDotnet(): Promise<string[]> {
  const { stdout } = await run('dotnet', ['--list-sdks'])
  const [, version, major, sdks] = /^((\d+)\S+) \[(.+)\]$/.exec(stdout.trim().split('\n').at(-1)!)!
  const packs = join(sdks!, '../packs/Microsoft.NETCore.App.Ref')
  const pack = readdirSync(packs).find((name) => name.startsWith(`${major}.`))!
  const libraries = join(packs, pack, 'ref', `net${major}.0`)
  const references = ['Runtime', 'Console', 'Net.Http', 'Net.Primitives'].map(
    (name) => `-r:${libraries}/System.${name}.dll`,
  )
  const program = join(folder, 'Ask.dll')
  await run('dotnet', [
    join(sdks!, version!, 'Roslyn/bincore/csc.dll'),
    ...references,
    `-out:${program}`,
    source('Ask.cs'),
  ])
  const framework = { name: 'Microsoft.NETCore.App', version: `${major}.0.0` }
  writeFileSync(join(folder, 'Ask.runtimeconfig.json'), JSON.stringify({ runtimeOptions: { framework } }))
  return ['dotnet', program]
}

const clients: Readonly<Record<string, () => Promise<string[]>>> = {
  Java: async () => ['java', '-XX:TieredStopAtLevel=1', source('Ask.java')],
  '.NET': compileForDotnet,
  Python: async () => ['python3', source('ask.py')],
  curl: async () => ['bash', source('ask.sh')],
}

for (const [name, prepare] of Object.entries(clients)) {
  await t.test(name, async (t) => {
    const [command, ...args] = await prepare()
    const requests = Object.values(routes).flatMap((url) =>
      cases.map(([method, path, size, way]) => `${method} ${url}${path} ${size} ${way}`),
    )
    const env = { ...process.env, SSL_CERT_FILE: nginx.ca, no_proxy: 'localhost,127.0.0.1' }
    const { stdout } = await run(command!, [...args, ...requests], { env, cwd: folder, maxBuffer: 2 ** 26 })
    const lines = stdout.split('\n')
    for (const route of Object.keys(routes)) {
      const answers = lines.splice(0, cases.length).map((line, at) => {
        const [status, own, body] = line.split(' ')
        return [Number(status), own, body === expected[at]!.body]
      })
      t.strictSame(
        answers,
        expected.map(({ status, own }) => [status, own, true]),
        route,
      )
    }
    await until(REST, 0)
  })
}

await t.test('a WebSocket passes nginx and the gate, and the service sees how its caller came', async (t) => {
  service.once('upgrade', ({ headers }, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n')
    socket.write(`x-own: ${headers['x-forwarded-proto']}://${headers['x-forwarded-host']}\r\n\r\n`)
    socket.pipe(socket)
  })
  const headers = { connection: 'upgrade', upgrade: 'websocket', 'x-forwarded-host': 'other.example' }
  const sent = request(`${nginx.url}/rest/live`, { headers, family: 4, ca: readFileSync(nginx.ca) }).end()
  const [answer, socket] = (await once(sent, 'upgrade')) as [{ headers: Record<string, string> }, Socket]
  t.equal(answer.headers['x-own'], nginx.url)
  socket.write('hello')
  t.equal(String((await once(socket, 'data'))[0]), 'hello')
  await until(REST, 1)
  socket.destroy()
  await until(REST, 0)
})

await t.test('both languages print the same block', async (t) => {
  t.equal(nginxBlockOf('pt-BR/http.md'), nginxBlockOf('http.md'))
})
