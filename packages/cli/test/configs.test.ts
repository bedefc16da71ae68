// Needs: cluster, time
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, connect as dial } from 'node:net'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@tranca/client'
import { choosePorts } from '@tranca/dev-cluster'
import { loadConfig } from '@tranca/node'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { BIN, type Started, start, startProcess, tranca, trancaJson, until } from './kit.ts'

t.setTimeout(800_000)

const folder = fileURLToPath(new URL('../../../../cluster-configs', import.meta.url))
const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
  (name) => name.endsWith('.yml') && !name.startsWith('ansible'),
)

await t.test('every configuration that is shipped loads as it is', (t) => {
  t.ok(files.length >= 4, files.join(', '))
  for (const name of files) {
    const config = loadConfig(join(folder, name))
    t.ok(
      config.members.some((member) => member.id === config.id),
      `${name}: its own id is a member`,
    )
    t.match(config.data, /\.tranca/, `${name}: data stays out of version control`)
  }
  t.end()
})

await t.test('the three members agree about who they are', (t) => {
  const configs = ['n1', 'n2', 'n3'].map((name) => loadConfig(join(folder, 'three-nodes', `${name}.yml`)))
  for (const config of configs) {
    t.same(config.members, configs[0]!.members)
    t.equal(config.cluster, configs[0]!.cluster)
  }
  t.equal(new Set(configs.map((config) => config.data)).size, 3)
  t.equal(new Set(configs.map((config) => config.listen.admin)).size, 3)
  t.end()
})

t.test("the manual's unit starts again what may start again, and nothing else", (t) => {
  const text = readFileSync(join(folder, 'tranca.service'), 'utf8')
  const setting = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(text)?.[1]
  t.equal(setting('Restart'), 'on-failure')
  // A removed member ends with 0, and a copy of another with `usage`.
  t.equal(setting('RestartPreventExitStatus'), `${exitCodes.usage} ${exitCodes.damaged}`)
  t.equal(setting('KillSignal'), 'SIGTERM')
  t.match(setting('ExecReload'), /kill -HUP/)
  t.ok(Number(setting('LimitNOFILE')) > 20_000, 'as many clients as a node takes')
  t.end()
})

await t.test('one node starts from its configuration, serves, and stops cleanly at SIGTERM', async (t) => {
  const state = t.testdir()
  // The same file, with ports that are free here.
  const [ports] = await choosePorts('free', 1)
  const file = join(state, 'cluster-configs', 'one-node.yml')
  mkdirSync(dirname(file))
  const text = readFileSync(join(folder, 'one-node.yml'), 'utf8')
    .replaceAll('127.0.0.1:5655', `127.0.0.1:${ports!.peer}`)
    .replaceAll('127.0.0.1:5555', `127.0.0.1:${ports!.client}`)
    .replaceAll('127.0.0.1:5755', `127.0.0.1:${ports!.admin}`)
  writeFileSync(file, text)
  const node = start(['node', 'start', '--config', file], { state })
  t.teardown(() => node.kill('SIGKILL'))
  const surroundings = { state, addresses: [`127.0.0.1:${ports!.client}`] }
  await until(
    'the node leads',
    async () => (await tranca(['health', '--leader', '--quiet'], surroundings)).code === 0,
  )
  const taken = await trancaJson<{ first: string }>(
    ['sequence', 'next', 'x', '--kind', 'fast', '--width', '4'],
    surroundings,
  )
  t.equal(taken.first, '0001')
  for (const page of ['/livez', '/readyz', '/leader', '/metrics']) {
    const response = await fetch(`http://127.0.0.1:${ports!.admin}${page}`)
    const body = await response.text()
    t.equal(response.status, 200, `${page}: ${body.slice(0, 300)}`)
  }
  const deaf = createServer((socket) => socket.destroy())
  const port = await new Promise<number>((resolve) => {
    deaf.listen(0, '127.0.0.1', () => resolve((deaf.address() as { port: number }).port))
  })
  const addresses = [...surroundings.addresses, `127.0.0.1:${port}`]
  const looked = await tranca(['status'], { ...surroundings, addresses })
  t.match(looked, { code: 0, stderr: new RegExp(`No answer from 127.0.0.1:${port}: .*(closed|ECONNRESET)`) })
  await new Promise((resolve) => deaf.close(resolve))
  node.kill('SIGTERM')
  const ended = await node.ended
  t.equal(ended.code, 0, ended.stderr)
  t.ok(existsSync(join(state, '.tranca', 'one-node')))
  const first = ended.stdout.split('\n')[0] ?? ''
  t.type((JSON.parse(first) as { msg?: string }).msg, 'string', 'logs are lines of JSON')
  t.equal((await tranca(['health'], surroundings)).code, 3)
})

await t.test('status says which path between members does not work', async (t) => {
  const state = t.testdir()
  const members = (await choosePorts('free', 2)).map(({ client, peer }, at) => ({
    id: at + 1,
    name: `n${at + 1}`,
    peer: [`127.0.0.1:${peer}`, `127.0.0.2:${peer}`],
    client: `127.0.0.1:${client}`,
  }))
  const [first] = members
  const nodes: Started[] = []
  for (const [id, listen] of [
    [1, { peer: first!.peer[0] }],
    [2, {}],
  ] as const) {
    const file = join(state, `n${id}.yml`)
    writeFileSync(file, JSON.stringify({ cluster: 'paths', id, data: `n${id}`, listen, members }))
    const node = start(['node', 'start', '--config', file], { state })
    t.teardown(() => node.kill('SIGKILL'))
    nodes.push(node)
  }
  const surroundings = { state, addresses: members.map(({ client }) => client) }
  let shown = ''
  await until('three paths of four', async () => {
    shown = (await tranca(['status'], surroundings)).stdout
    return shown.includes('Paths between members: 3 of 4 work')
  })
  t.match(shown, `n2 does not reach n1 at ${first!.peer[1]}: connection refused`)
  // As long as one of them writes, its directory cannot be removed, and then nobody ends it.
  for (const node of nodes) {
    node.kill('SIGKILL')
    await node.ended
  }
})

await t.test('a configuration with a mistake is refused with code 2, file, line and field', async (t) => {
  const state = t.testdir({ 'bad.yml': 'cluster: x\nid: one\ndata: d\nmembers: []\n' })
  const ran = await start(['node', 'start', '--config', join(state, 'bad.yml')], { state }).ended
  t.equal(ran.code, 2)
  t.match(ran.stderr, /bad\.yml:2.*id/)
  t.match(ran.stderr, /members/)
})

const skip = process.platform === 'linux' ? false : 'descriptors are counted on Linux only'

await t.test('clients cannot take the files that a node needs for its log', { skip }, async (t) => {
  const state = t.testdir()
  const [ports] = await choosePorts('free', 1)
  const [client, peer] = [`127.0.0.1:${ports!.client}`, `127.0.0.1:${ports!.peer}`]
  const config = {
    cluster: 't',
    id: 1,
    data: 'data',
    members: [{ id: 1, name: 'n1', peer, client }],
    storage: { segmentSize: 2 * 1024 * 1024 },
  }
  const file = join(state, 'n1.yml')
  writeFileSync(file, JSON.stringify(config))
  const command = `ulimit -n 256; exec "${process.execPath}" "${BIN}" node start --config "${file}"`
  const node = startProcess('/bin/sh', ['-c', command], { state })
  t.teardown(() => node.kill('SIGKILL'))
  await until('it serves', async () => (await tranca(['status'], { state, addresses: [client] })).code === 0)
  const session = await connect({ addresses: [client], namespace: 'a', client: 'erp', codesMax: 1_000 })
  const crowd = Array.from({ length: 300 }, () => {
    const socket = dial(ports!.client, '127.0.0.1')
    return socket.on('error', () => undefined)
  })
  t.teardown(() => crowd.map((socket) => socket.destroy()))
  // More than the log has prepared: the next pieces are opened while the crowd holds all that it can get.
  const long = 'x'.repeat(400)
  for (let round = 0; round < 60; round++) {
    const codes = Array.from({ length: 250 }, (_, at) => `${long}${at}`)
    await Promise.all(codes.map((code) => session.request({ op: 'code.reserve', owner: 'u', code })))
    await session.request({ op: 'code.releaseAll', owner: 'u' })
  }
  const pieces = readdirSync(join(state, 'data', 'log')).filter((name) => name.endsWith('.seg'))
  t.ok(Math.max(...pieces.map((name) => Number.parseInt(name, 10))) > 4, pieces.join())
  t.match(node.stdout(), /too many connections/)
  await session.close()
  node.kill('SIGTERM')
  t.match(await node.ended, { code: 0 })
})
