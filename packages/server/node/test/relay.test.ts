import { createHash } from 'node:crypto'
import { limits as wireLimits } from '@tranca/protocol'
import t from 'tap'
import { Reception } from '../src/clients/reception.ts'
import { limits } from '../src/limits.ts'
import { FrameKind } from '../src/peers/frames.ts'
import { decodeIntroduction, encodeIntroduction } from '../src/relay/introduction.ts'
import { receiveRelay } from '../src/relay/relayed-stream.ts'
import { Access, type Principal } from '../src/security/access.ts'
import { FakeStream } from './fake-transport.ts'
import { answers, hi, hub, request } from './hub-kit.ts'

const leader = { node: 2, address: '10.0.0.2:5555', name: 'n2' }
const hello = request('hello', { hi: { ...hi, relay: true } })

t.test('a follower whose leader does not answer answers the client itself', async (t) => {
  const { clock, transport, hub: one, services, upstreams } = await hub()
  const stream = transport.connect()
  stream.onData!(hello)
  clock.endTurn()
  t.match(answers(stream, 'hello'), [{ kind: 'ok' }], 'at once, because nobody leads')
  t.equal(upstreams.length, 0)

  services.leader = () => leader
  const ways: readonly [string, () => void][] = [
    ['silence', () => clock.advance(limits.relayDialMs)],
    ['a connection that ends', () => upstreams.at(-1)!.stream.close()],
    ['another leader', () => one.leaderChanged(false)],
  ]
  for (const [name, fail] of ways) {
    services.leader = () => leader
    const client = transport.connect()
    client.onData!(hello)
    clock.endTurn()
    t.same(answers(client, 'hello'), [], `${name}: not yet`)
    if (name === 'another leader') services.leader = () => ({ ...leader, node: 3 })
    fail()
    clock.endTurn()
    t.match(
      answers(client, 'hello')[0],
      { kind: 'ok', value: { welcome: { node: 1, role: 'follower' } } },
      name,
    )
    t.ok(upstreams.at(-1)!.stream.isClosed)
    client.onData!(request('health', {}, 8))
    clock.endTurn()
    t.match(answers(client, 'health'), [{ id: 8, kind: 'ok' }], 'it is a client of this node')
  }
  await one.close()
})

t.test('what is lost with the leader ends the connection', async (t) => {
  const { clock, transport, hub: one, services, upstreams } = await hub()
  services.leader = () => leader
  const hasty = transport.connect()
  hasty.onData!(Buffer.concat([hello, request('health', {}, 8)]))
  upstreams[0]!.stream.close()
  t.ok(hasty.isClosed, 'it spoke before it was answered')

  const client = transport.connect()
  client.onData!(hello)
  const { stream, open } = upstreams[1]!
  open()
  stream.onData!(Buffer.from('whatever the leader says'))
  t.equal(String(client.read()), 'whatever the leader says')
  stream.close()
  t.ok(client.isClosed)
  clock.endTurn()
  t.equal(client.read().length, 0, 'nothing of this node is mixed in')
  await one.close()
})

t.test('no more clients are relayed than the limit, and one that leaves makes room', async (t) => {
  const { clock, transport, hub: one, services, upstreams } = await hub()
  services.leader = () => leader
  const ask = () => {
    const client = transport.connect()
    client.onData!(hello)
    clock.endTurn()
    return client
  }
  const clients = Array.from({ length: limits.relaysMax }, ask)
  t.equal(upstreams.length, limits.relaysMax)
  t.match(answers(ask(), 'hello'), [{ kind: 'ok' }], 'this node answers')
  clients[0]!.close()
  t.ok(upstreams[0]!.stream.isClosed)
  t.same(answers(ask(), 'hello'), [])
  t.equal(upstreams.length, limits.relaysMax + 1)
  await one.close()
})

t.test('a leader believes only a proven member about a client, and relays no further', async (t) => {
  const sha256 = createHash('sha256').update('tranca-good').digest('hex')
  const { clock, hub: one, services, upstreams } = await hub([{ name: 'zabbix', role: 'monitor', sha256 }])
  services.leader = () => leader
  const principal = { role: 'client', name: 'erp' } as const
  const come = (isMutual: boolean, auth?: string) => {
    const carrier = new FakeStream()
    const eat = receiveRelay(3, carrier, isMutual, (stream) => one.accept(stream))
    eat(FrameKind.relayBegin, encodeIntroduction({ principal, remote: '10.0.0.9:1' }))
    eat(FrameKind.relayData, request('hello', { hi: { ...hi, relay: true, auth } }))
    eat(FrameKind.relayData, request('leader.transfer', { to: 2 }, 8))
    clock.endTurn()
    clock.advance(limits.helloDeniedMs)
    clock.endTurn()
    return answers(carrier, 'hello')
  }
  t.match(come(true), [
    { kind: 'ok', value: { welcome: { via: 3 } } },
    { id: 8, cause: 'denied', detail: { role: 'client', needs: 'admin' } },
  ])
  t.match(come(false), [{ cause: 'denied' }], 'without certificates the word of a member is nothing')
  t.match(come(false, 'tranca-good'), [{ kind: 'ok' }, { detail: { role: 'monitor' } }], 'but a token counts')
  t.equal(upstreams.length, 0, 'no circle of members')

  const eat = receiveRelay(3, new FakeStream(), true, () => t.fail('accepted'))
  t.throws(() => eat(FrameKind.relayData, hello), /before a client was introduced/)
  t.throws(() => eat(FrameKind.relayBegin, Buffer.from('x')))
  await one.close()
})

t.test('a client that is relayed has the installation type that the configuration says', async (t) => {
  const access = new Access({
    cluster: 'test',
    tls: undefined,
    access: { tokens: [], installations: { 'erp-test': 'homologation' }, revoked: [], rights: [] },
  })
  const reception = new Reception({ access, services: {} } as ConstructorParameters<typeof Reception>[0])
  const welcomed: Principal[] = []
  for (const name of ['erp-test', 'erp']) {
    const connection = {
      principal: undefined,
      stream: { via: 3, principal: { role: 'client', name } },
      welcome: (principal: Principal) => void welcomed.push(principal),
    }
    // The rest of the welcome needs a whole node.
    t.throws(() => reception.hello(connection as never, 7, { op: 'hello', hi }))
  }
  t.match(welcomed, [{ installation: 'homologation' }, { installation: 'production' }])
})

t.test('a person with a long name is no reason to doubt the member that relays', async (t) => {
  const principal = { role: 'monitor', name: 'n'.repeat(wireLimits.nameSizeMax) } as const
  const introduction = { principal, remote: '10.0.0.9:1' }
  t.strictSame(decodeIntroduction(encodeIntroduction(introduction)), introduction)
})
