// Needs: cluster
// A client that reaches a follower, but not the leader, is served through the follower, as who it is.
import { createHash } from 'node:crypto'
import {
  connect,
  openAdmin,
  type RefusedError,
  type Session,
  type TlsOptions,
  type Transport,
} from '@tranca/client'
import { tlsTransport } from '@tranca/client/internal'
import t from 'tap'
import { until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)
const ask = { deadlineMs: 60_000 }
const zabbix = 'tranca-zabbix-of-the-test'
const access = {
  tokens: [{ name: 'zabbix', role: 'monitor', sha256: createHash('sha256').update(zabbix).digest('hex') }],
}
const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' } as const

/** Nothing passes between this client and the addresses that are cut, and neither end is told. */
function cuttable(transport: Transport, cut: ReadonlySet<string>): Transport {
  return {
    dial(address, { onOpen, onData, onDrain, onClose }) {
      const unlessCut =
        <T extends unknown[]>(call: (...args: T) => void) =>
        (...args: T) => {
          if (!cut.has(address)) call(...args)
        }
      const wire = transport.dial(address, {
        onOpen: unlessCut(onOpen),
        onData: unlessCut(onData),
        onDrain: unlessCut(onDrain),
        onClose: unlessCut(onClose),
      })
      return {
        write: unlessCut((bytes: Buffer) => wire.write(bytes)),
        get backlog() {
          return wire.backlog
        },
        close: (gently) => wire.close(gently),
      }
    },
  }
}

const cluster = await SecureCluster.start(t, 3, { access })
const admin = openAdmin(cluster.addresses, await cluster.credentials('admin', 'admin'))
t.teardown(() => admin.close())
const addressOf = (id: number) => cluster.members.find((member) => member.id === id)!.client

/** What the members say of clients that they relay. */
async function relayWarnings(): Promise<string[]> {
  const all = await Promise.all(cluster.addresses.map((address) => admin.ask(address, 'health', ask)))
  return all.flatMap(({ health }) => health.warnings.filter((words) => words.includes('relays')))
}

async function codeOf(asked: Promise<unknown>): Promise<string> {
  return asked.then(
    () => 'done',
    (error: RefusedError) => error.code,
  )
}

t.test('a session goes on through a follower, and returns to the leader', async (t) => {
  const { tls } = await cluster.credentials('erp', 'client')
  const cut = new Set<string>()
  const session: Session = await connect({
    addresses: cluster.addresses,
    transport: cuttable(tlsTransport(tls!), cut),
    namespace: 'a',
    client: 'erp',
  })
  t.teardown(() => session.close())
  const sequence = session.owner('u').sequence('orders', { spec })
  const taken: string[] = []
  let isOver = false
  let slowestMs = 0
  const work = (async () => {
    while (!isOver) {
      const fromMs = performance.now()
      taken.push((await sequence.next()).value)
      slowestMs = Math.max(slowestMs, performance.now() - fromMs)
    }
  })()
  await until('some numbers', async () => taken.length > 10)
  const leader = await cluster.leader()
  cut.add(addressOf(leader))
  await until('a follower relays', async () => (await relayWarnings()).length > 0)
  t.match(await relayWarnings(), [/^1 client reaches this node, but not the leader/])
  const before = taken.length
  await until('more numbers', async () => taken.length > before + 10)
  t.comment(`cut off from the leader: the slowest number took ${Math.round(slowestMs)} ms`)
  t.equal(await cluster.leader(), leader, 'the leader is the same')
  const { sessions } = await admin.request({ op: 'session.list' }, ask)
  t.match(sessions, [{ client: 'erp' }], 'one session')

  cut.clear()
  await until('the way back', async () => (await relayWarnings()).length === 0)
  const direct = taken.length
  await until('numbers from the leader', async () => taken.length > direct + 10)
  isOver = true
  await work
  t.same(
    taken,
    taken.map((_, at) => `${at + 1}`.padStart(6, '0')),
    'each number once, without a gap',
  )
})

t.test('a relayed client has the role that the follower verified, and no other', async (t) => {
  const leader = await cluster.leader()
  const cut = new Set([addressOf(leader)])
  const reach = (options: TlsOptions | undefined) => ({
    transport: cuttable(tlsTransport(options!), cut),
  })
  const monitor = openAdmin(cluster.addresses, { ...reach(cluster.trust.tls), auth: zabbix })
  t.teardown(() => monitor.close())
  t.equal(await codeOf(monitor.request({ op: 'session.list' }, ask)), 'done', 'a monitor reads')
  t.equal(await codeOf(monitor.request({ op: 'member.drain', id: leader }, ask)), 'denied')

  const program = openAdmin(cluster.addresses, reach((await cluster.credentials('erp', 'client')).tls))
  t.teardown(() => program.close())
  t.equal(await codeOf(program.request({ op: 'member.drain', id: leader }, ask)), 'denied')

  const stranger = openAdmin(cluster.addresses, { ...reach(cluster.trust.tls), auth: 'wrong' })
  t.teardown(() => stranger.close())
  const refused = await codeOf(stranger.request({ op: 'session.list' }, { deadlineMs: 3_000 }))
  t.not(refused, 'done', refused)

  const boss = openAdmin(cluster.addresses, reach((await cluster.credentials('admin', 'admin')).tls))
  t.teardown(() => boss.close())
  t.equal(await codeOf(boss.request({ op: 'member.list' }, ask)), 'done', 'an administrator manages')
})
