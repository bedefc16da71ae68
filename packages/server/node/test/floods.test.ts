// Needs: time
import { Buffer } from 'node:buffer'
import { connect as dial, type Socket } from 'node:net'
import { pino } from 'pino'
import t from 'tap'
import { startAdminServer } from '../src/admin/http.ts'
import { SessionQuota } from '../src/clients/session-quota.ts'
import { RateLimitedLog } from '../src/environment/rare-log.ts'
import { limits } from '../src/limits.ts'
import { Access } from '../src/security/access.ts'
import { until } from './cluster-kit.ts'
import { answers, hi, hub, request } from './hub-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

t.test(
  'O41: what is sent in one piece is worked off in parts, in order, and nothing is read meanwhile',
  async (t) => {
    const { clock, transport } = await hub()
    const flood = transport.connect()
    flood.onData!(request('hello', { hi }))
    clock.endTurn()
    flood.read()
    const count = 3 * limits.shareRequestsMax
    flood.onData!(Buffer.concat(Array.from({ length: count }, (_, at) => request('health', {}, at + 1))))
    t.ok(flood.isPaused)
    // What was on its way already.
    flood.onData!(request('health', {}, count + 1))
    clock.endTurn()
    t.notOk(flood.isPaused)
    const found = answers(flood, 'health')
    // What a full socket has held back.
    flood.onDrain!()
    found.push(...answers(flood, 'health'))
    const ids = found.map((frame) => 'id' in frame && frame.id)
    t.same(
      ids,
      Array.from({ length: count + 1 }, (_, at) => at + 1),
    )
  },
)

t.test('O19: a status is made once for all who ask within a moment', async (t) => {
  const { clock, transport, services } = await hub()
  let made = 0
  const { status } = services
  services.status = () => {
    made++
    return { ...status(), members: [] }
  }
  const poller = transport.connect()
  poller.onData!(request('hello', { hi }))
  for (let at = 0; at < 5_000; at++) poller.onData!(request('status', {}))
  t.equal(made, 1)
  clock.advance(limits.statusAgeMs)
  poller.onData!(request('status', {}))
  t.equal(made, 2)
  // Whoever has changed something sees it at once.
  poller.onData!(request('member.undrain', { id: 1 }))
  await new Promise((resolve) => setImmediate(resolve))
  poller.onData!(request('status', {}))
  t.equal(made, 3)
})

t.test('before the hello no frame may be long', async (t) => {
  const { transport } = await hub()
  const stranger = transport.connect()
  const head = Buffer.alloc(4)
  head.writeUInt32BE(limits.helloSizeMax + 1)
  stranger.onData!(head)
  t.ok(stranger.isClosed)
  const known = transport.connect()
  known.onData!(request('hello', { hi }))
  known.onData!(head)
  t.notOk(known.isClosed)
})

/** A frame of the largest size, without its last byte. */
function unfinished(): Buffer {
  const frame = Buffer.alloc(1024 * 1024 + 3)
  frame.writeUInt32BE(1024 * 1024)
  return frame
}

t.test('unfinished frames have one budget: the oldest goes, and what is held is given back', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const held = Math.floor(limits.unfinishedSizeMax / unfinished().length)
  const streams = Array.from({ length: held + 1 }, () => {
    const stream = transport.connect()
    stream.onData!(request('hello', { hi }))
    clock.endTurn()
    stream.read()
    return stream
  })
  for (const stream of streams) stream.onData!(unfinished())
  t.ok(streams[0]!.isClosed)
  t.match(answers(streams[0]!, 'status'), [{ kind: 'refused', id: 0, cause: 'busy' }])
  t.equal(streams.filter((stream) => stream.isClosed).length, 1)
  t.ok(one.unfinished.size <= limits.unfinishedSizeMax)
  for (const stream of streams) stream.close()
  t.equal(one.unfinished.size, 0)
})

t.test('a frame must end in time; many one after the other may take as long as they like', async (t) => {
  const { clock, transport } = await hub()
  const slow = transport.connect()
  const steady = transport.connect()
  for (const stream of [slow, steady]) stream.onData!(request('hello', { hi }))
  const frame = request('health', {})
  const byByte = (at: number) => steady.onData!(frame.subarray(at % frame.length, (at % frame.length) + 1))
  slow.onData!(unfinished().subarray(0, 10))
  const stepMs = limits.frameTimeoutMs / (2 * frame.length)
  for (let at = 0; at < 3 * frame.length; at++) {
    byByte(at)
    slow.onData!(Buffer.alloc(1))
    clock.advance(stepMs)
  }
  t.ok(slow.isClosed)
  t.notOk(steady.isClosed)
})

t.test('a principal has a bounded number of sessions, those that are being opened included', async (t) => {
  const quota = new SessionQuota()
  const flood = { principal: { name: 'flood', role: 'client' } } as const
  const other = { principal: { name: 'other', role: 'client' } } as const
  for (let at = 1; at < limits.principalSessionsMax; at++) quota.opened(flood, at)
  t.ok(quota.begin(flood))
  t.notOk(quota.begin(flood), 'one is being opened')
  t.ok(quota.begin(other))
  const nobody = { principal: { name: '', role: 'admin' } } as const
  for (let at = 0; at <= limits.principalSessionsMax; at++) quota.opened(nobody, 1_000_000 + at)
  t.ok(quota.begin(nobody), 'clients without a name are not one client')
  quota.end(flood)
  quota.opened(flood, 0)
  t.notOk(quota.begin(flood))
  quota.opened(flood, 0)
  quota.closed(0)
  t.ok(quota.begin(flood), 'one was closed, and it counted once')
  quota.clear()
  t.ok(quota.begin(flood))
})

t.test('a line that others can cause is written once in a while, with how often', async (t) => {
  const lines: { msg: string; times?: number; n: number }[] = []
  const clock = new VirtualClock()
  const log = new RateLimitedLog(pino({}, { write: (line: string) => lines.push(JSON.parse(line)) }), clock)
  for (let n = 1; n <= 100_000; n++) log.warn('refused', { n }, 'refused')
  log.error('other', { n: 0 }, 'another')
  t.match(lines, [{ msg: 'refused', n: 1 }, { msg: 'another' }])
  clock.advance(limits.rareLogMs)
  t.match(lines.slice(2), [{ msg: 'refused', n: 100_000, times: 99_999 }])
  clock.advance(2 * limits.rareLogMs)
  t.equal(lines.length, 3)
  log.warn('refused', { n: 7 }, 'refused')
  t.match(lines.slice(3), [{ msg: 'refused', n: 7 }])
  for (let kind = 0; kind < 10 * limits.rareLogKindsMax; kind++) log.warn(`${kind}`, { n: kind }, 'kind')
  t.ok(lines.length < 2 * limits.rareLogKindsMax, 'kinds are bounded as well')
  clock.advance(3 * limits.rareLogMs)
})

t.test('the admin port lets a new one in: the one that was idle longest goes', async (t) => {
  const access = new Access({
    cluster: 'test',
    tls: undefined,
    access: { tokens: [], installations: {}, revoked: [], rights: [] },
  })
  const pages = {
    '/leader': { isOpen: true, make: () => ({ status: 200, type: 'text/plain', body: 'yes' }) },
  }
  const server = await startAdminServer('127.0.0.1:0', pages, { access, adminCredentials: undefined })
  const idle: Socket[] = []
  let closed = 0
  for (let at = 0; at < limits.adminConnectionsMax; at++) {
    const socket = dial(server.port, '127.0.0.1')
    socket.on('error', () => {})
    socket.on('close', () => closed++)
    socket.resume()
    await new Promise((resolve) => socket.once('connect', resolve))
    idle.push(socket)
  }
  const answer = await fetch(`http://127.0.0.1:${server.port}/leader`)
  t.equal(answer.status, 200)
  // Those that never say a word go by themselves.
  await until('idle connections are closed', () => closed === idle.length)
  await server.close()
})
