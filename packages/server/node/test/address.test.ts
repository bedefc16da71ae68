// Needs: root, network, curl, time
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { connect } from '@tranca/client'
import { parseAddress } from '@tranca/protocol'
import { type Logger, pino } from 'pino'
import t from 'tap'
import { decodeAddressMessage, encodeAddressMessage } from '../src/address/messages.ts'
import { openNode } from '../src/open-node.ts'
import { TestCluster, until } from './cluster-kit.ts'
import { RawClient } from './raw-client.ts'

/** Linux answers at all of 127.0.0.0/8: an address that is at each member's machine already. */
const ADDRESS = '127.0.0.77'
const notHere = process.platform !== 'linux' && 'only Linux answers at all of 127.0.0.0/8'

const programs = (file: string) => ({
  insecure: true,
  virtualAddress: {
    address: `${ADDRESS}/8`,
    lifetimeSeconds: 2,
    mode: 'command',
    onTake: ['sh', '-c', `echo "take $0" >> ${file}`, '{address}'],
    onDrop: ['sh', '-c', `echo "drop $0" >> ${file}`, '{address}'],
  },
})

await t.test('a cluster with one address for all', { skip: notHere }, async (t) => {
  const file = `${t.testdir({})}/moves`
  const cluster = await TestCluster.start(t, 3, programs(file))
  const owners = async () => {
    const states = await Promise.all([1, 2, 3].map(async (id) => (await cluster.status(id)).virtualAddress))
    return [1, 2, 3].filter((_, at) => states[at]?.state === 'held')
  }
  const moves = () => readFileSync(file, 'utf8').trim().split('\n')

  await t.test('it is at the leader, and moves with it: first away, then there', async (t) => {
    const leader = await cluster.leader()
    await until('the leader has it', async () => (await owners()).join() === `${leader}`)
    const next = (leader % 3) + 1
    await cluster.admin.request({ op: 'leader.transfer', to: next })
    await until('the next one has it', async () => (await owners()).join() === `${next}`)
    t.same(moves(), [`take ${ADDRESS}`, `drop ${ADDRESS}`, `take ${ADDRESS}`])
  })

  await t.test('whoever came by it finds the leader there', async (t) => {
    const leader = await cluster.leader()
    const { port } = parseAddress(cluster.members[leader - 1]!.client)
    const shared = `${ADDRESS}:${port}`
    const client = await RawClient.dial(shared)
    const hi = { min: 1, max: 1, features: [], client: 'test' }
    t.match(await client.ask('hello', { hi }), {
      value: { welcome: { leader: { address: shared } } },
    })
    client.close()
    const session = await connect({ addresses: [shared], namespace: 'test' })
    t.equal(session.leader?.address, shared)
    await session.close()
  })

  await t.test('a member that is killed leaves it to the next one at once', async () => {
    const leader = await cluster.leader()
    await cluster.crashNode(leader)
    const others = [1, 2, 3].filter((id) => id !== leader)
    await until('another one has it', async () => {
      const states = await Promise.all(
        others.map(async (id) => (await cluster.status(id)).virtualAddress?.state),
      )
      return states.includes('held')
    })
    await cluster.startNode(leader)
    await until('it is back', async () => (await cluster.health(leader)).ok)
  })

  await t.test('a member whose configuration names another address is not met', async (t) => {
    const id = ((await cluster.leader()) % 3) + 1
    await cluster.stopNode(id)
    const { virtualAddress } = programs(file)
    await cluster.startNode(id, { virtualAddress: { ...virtualAddress, address: '127.0.0.78/8' } })
    const contradiction = /virtual address 127\.0\.0\.7[78]\/8, but the one of .* has 127\.0\.0\.7[78]\/8/
    await until('both say so', async () => {
      const reports = await Promise.all([1, 2, 3].map((one) => cluster.health(one)))
      return reports.every(({ reasons }) => reasons.some((reason) => contradiction.test(reason)))
    })
    t.notOk((await cluster.health(id)).ok)
    await cluster.stopNode(id)
    await cluster.startNode(id)
    await until('all is well again', async () => (await cluster.health(id)).ok)
  })
})

await t.test('members get the address one by one', { skip: notHere }, async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const again = async (id: number, more: object, logger?: Logger) => {
    await cluster.stopNode(id)
    await cluster.startNode(id, more, logger)
    await until(`${id} is back`, async () => (await cluster.health(id)).ok)
  }
  const errors: string[] = []
  await again(3, {}, pino({ level: 'error' }, { write: (line) => void errors.push(line) }))
  await again(1, programs(`${cluster.dataOf(1)}.moves`))
  await until('it leads', () => {
    return cluster.admin.request({ op: 'leader.transfer', to: 1 }).then(
      () => true,
      () => false,
    )
  })
  await again(2, programs(`${cluster.dataOf(2)}.moves`))
  await until('it has the address', async () => (await cluster.status(1)).virtualAddress?.state === 'held')
  t.same(errors, [], 'one that knows of no address passes over what is said about it')
})

/** The program of the manual that asks a cloud for the address; the names in it are this test's. */
function takeProgram(names: Readonly<Record<string, string>>): string {
  const manual = new URL('../../../../../docs/virtual-address.md', import.meta.url)
  let text = /```sh\n(#!.*?curl.*?)```/s.exec(readFileSync(manual, 'utf8'))![1]!
  for (const [from, to] of Object.entries(names)) {
    t.ok(text.includes(from), `the manual's program names ${from}`)
    text = text.replace(from, to)
  }
  return text
}

const noCurl = spawnSync('curl', ['--version']).status !== 0 && 'curl is not installed'

await t.test(
  'a cloud moves the address, by the program of the manual',
  { skip: notHere || noCurl },
  async (t) => {
    const asked: string[] = []
    let isDown = true
    const cloud = createServer((request, response) => {
      let body = ''
      request.on('data', (chunk) => {
        body += chunk
      })
      request.on('end', () => {
        const isAllowed = request.headers.authorization === 'Bearer secret'
        if (isAllowed && !isDown) asked.push(`${request.method} ${request.url} ${body}`)
        response.writeHead(isAllowed ? (isDown ? 503 : 200) : 401).end()
      })
    })
    await new Promise<void>((resolve) => cloud.listen(0, '127.0.0.1', resolve))
    t.teardown(() => cloud.close())
    const { port } = cloud.address() as AddressInfo
    const directory = t.testdir({ header: 'Authorization: Bearer secret' })
    const own = (id: number) => {
      const names = {
        '/etc/tranca/cloud-header': `${directory}/header`,
        'https://cloud.example': `http://127.0.0.1:${port}`,
        'erp-1': `n${id}`,
      }
      writeFileSync(`${directory}/take${id}`, takeProgram(names), { mode: 0o755 })
      const onTake = [`${directory}/take${id}`, '{address}']
      return { insecure: true, virtualAddress: { address: `${ADDRESS}/8`, mode: 'command', onTake } }
    }
    const cluster = await TestCluster.prepare(t, 3, `${directory}/data`)
    await Promise.all([1, 2, 3].map((id) => cluster.startNode(id, own(id))))
    await cluster.whenServing()
    const leader = await cluster.leader()
    await until('the cloud refuses, and status says so', async () => {
      const { virtualAddress } = await cluster.status(leader)
      return virtualAddress?.state === 'failed' && /error: 503/.test(virtualAddress.reason ?? '')
    })
    isDown = false
    const isHeldBy = async (id: number) => (await cluster.status(id)).virtualAddress?.state === 'held'
    await until('it is tried again', () => isHeldBy(leader))
    t.equal(await cluster.leader(), leader, 'another member could do no better')
    t.same(asked, [`PUT /addresses/${ADDRESS} machine=n${leader}`])
    await cluster.crashNode(leader)
    const next = await cluster.leader()
    await until('the next leader has it', () => isHeldBy(next))
    t.same(asked.slice(1), [`PUT /addresses/${ADDRESS} machine=n${next}`])
  },
)

await t.test('a helper process that died alone is in the log, in health and in the metrics', async (t) => {
  const cluster = await TestCluster.start(t, 1)
  await cluster.stopNode(1)
  const machine = {
    restarts: 0,
    probe: async () => ({ kind: 'probe', own: '' }) as const,
    renew: async () => ({ kind: 'renew' }) as const,
    drop: async () => ({ kind: 'drop' }) as const,
    close: async () => undefined,
  }
  const lines: string[] = []
  const logger = pino({ level: 'warn' }, { write: (line) => void lines.push(line) })
  const config = cluster.configOf(1, { ...programs('nowhere'), listen: { admin: '127.0.0.1:0' } })
  const node = await openNode(config, { logger, environment: { openAddressMachine: () => machine } })
  cluster.nodes.set(1, node)
  await until('it has the address', async () => (await cluster.status(1)).virtualAddress?.state === 'held')
  t.same((await cluster.health(1)).warnings, [])
  machine.restarts = 2
  const died = /the helper process for the virtual address died, and was started again/
  await until('health says so', async () => (await cluster.health(1)).warnings.some((one) => died.test(one)))
  t.ok((await cluster.health(1)).ok, 'nobody needs to do anything at once')
  t.equal(lines.filter((line) => died.test(line)).length, 1)
  const metrics = await (await fetch(`http://${node.addresses.admin}/metrics`)).text()
  t.match(metrics, /^tranca_address_helper_restarts_total\{cluster="[^"]+"\} 2$/m)
})

await t.test('messages about the address are read back, and others refused', async (t) => {
  const claim = { kind: 'claim', term: 3, round: 7, held: true, hardware: '02:00:00:00:00:01' } as const
  t.same(decodeAddressMessage(encodeAddressMessage(claim)), claim)
  t.throws(() => decodeAddressMessage(Buffer.from([0xc1])))
  t.throws(() => decodeAddressMessage(encodeAddressMessage({ ...claim, term: -1 })))
})
