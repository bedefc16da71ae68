import { createHash } from 'node:crypto'
import t from 'tap'
import { Connection } from '../src/clients/connection.ts'
import { limits } from '../src/limits.ts'
import { FakeStream } from './fake-transport.ts'
import { answers, hi, hub, request } from './hub-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

t.test('answers leave at the end of a turn, or as soon as enough connections have one', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const streams = Array.from({ length: limits.unsentConnectionsMax + 1 }, () => transport.connect())
  const ask = (at: number) => streams[at]!.onData!(request('hello', { hi }))
  const written = () => streams.filter((stream) => stream.written.length > 0).length

  for (let at = 0; at < limits.unsentConnectionsMax - 1; at++) ask(at)
  t.equal(written(), 0)
  ask(limits.unsentConnectionsMax - 1)
  t.equal(written(), limits.unsentConnectionsMax, 'they can be read while others are answered')
  ask(limits.unsentConnectionsMax)
  t.equal(written(), limits.unsentConnectionsMax)
  clock.endTurn()
  t.equal(written(), limits.unsentConnectionsMax + 1)
  for (const stream of streams) {
    t.equal(stream.written.length, 1)
    t.match(answers(stream, 'hello'), [{ kind: 'ok', id: 7 }])
  }
  await one.close()
})

t.test('many answers of one turn to one connection are one write', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const stream = transport.connect()
  stream.onData!(request('hello', { hi }))
  for (let id = 8; id < 8 + 3 * limits.unsentConnectionsMax; id++) stream.onData!(request('health', {}, id))
  t.equal(stream.written.length, 0)
  clock.endTurn()
  t.equal(stream.written.length, 1)
  await one.close()
})

t.test('a mark and its answer are one write, also if the hub sends at once', async (t) => {
  const stream = new FakeStream()
  const host = { originOf: () => ({}), wantsFlush: (connection: Connection) => connection.flush() }
  const connection = new Connection(stream, host as never, new VirtualClock())
  connection.sendMark(Uint8Array.of(1))
  connection.answer('session.close', 7, {})
  t.equal(stream.written.length, 1)
  t.match(answers(stream, 'session.close'), [{ event: { event: 'mark' } }, { kind: 'ok', id: 7 }])
})

t.test('whoever was denied something may acknowledge that, and go on', async (t) => {
  const sha256 = createHash('sha256').update('tranca-zabbix').digest('hex')
  const { clock, transport, hub: one } = await hub([{ name: 'zabbix', role: 'monitor', sha256 }])
  const stream = transport.connect()
  stream.onData!(request('hello', { hi: { ...hi, auth: 'tranca-zabbix' } }))
  stream.onData!(request('leader.transfer', { to: 2 }, 8))
  stream.onData!(request('health', {}, 9, [8]))
  clock.endTurn()
  t.match(answers(stream, 'health').slice(1), [
    { id: 8, cause: 'denied' },
    { id: 9, kind: 'ok' },
  ])
  await one.close()
})

t.test('a connection that stands by must prove itself again when access has changed', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const [standby, working, silent] = [transport.connect(), transport.connect(), transport.connect()]
  standby.onData!(request('hello', { hi }))
  working.onData!(request('hello', { hi }))
  working.onData!(request('health', {}, 8))
  clock.endTurn()
  one.accessChanged()
  t.equal(standby.isClosed, true)
  t.equal(working.isClosed, false, 'work is not interrupted')
  t.equal(silent.isClosed, false, 'it has not shown anything yet')
  await one.close()
})

t.test('a connection that stands by hears at once only that this node leads', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const [standby, working] = [transport.connect(), transport.connect()]
  for (const stream of [standby, working]) stream.onData!(request('hello', { hi }))
  working.onData!(request('health', {}, 8))
  const heard = (afterMs: number) => {
    clock.advance(afterMs)
    return [standby, working].map((stream) => stream.read().length > 0)
  }
  heard(0)
  one.leaderChanged(false)
  t.strictSame(heard(0), [false, true])
  t.strictSame(heard(limits.standbyNewsMs), [true, false])
  one.leaderChanged(false)
  one.leaderChanged(true)
  t.strictSame(heard(0), [true, true])
  t.strictSame(heard(limits.standbyNewsMs), [false, false], 'and not again')
  await one.close()
})

t.test('a crowd that stands by hears in parts, and later if another member leads', async (t) => {
  const { clock, transport, hub: one } = await hub()
  const crowd = Array.from({ length: 400 }, () => transport.connect())
  for (const stream of crowd) stream.onData!(request('hello', { hi }))
  const notified = () => crowd.filter((stream) => stream.read().length > 0).length
  const notifiedAfter = (ms: number) => {
    clock.advance(ms)
    for (let turn = 0; turn < 20; turn++) clock.endTurn()
    return notified()
  }
  notifiedAfter(0)
  one.leaderChanged(false)
  t.equal(notifiedAfter(399), 0)
  t.equal(notifiedAfter(1), 400)
  one.leaderChanged(true)
  t.equal(notified(), limits.standbyNewsPerTurn)
  t.equal(notifiedAfter(0), 400 - limits.standbyNewsPerTurn)
  await one.close()
})

t.test('O23: a watch ends with its connection when a snapshot has skipped events', async (t) => {
  const { clock, transport, hub: one, watches } = await hub()
  const [watcher, other] = [transport.connect(), transport.connect()]
  for (const stream of [watcher, other]) stream.onData!(request('hello', { hi }))
  watcher.onData!(request('watch.start', { namespace: 'production' }, 8))
  clock.endTurn()
  t.match(answers(watcher, 'watch.start').at(-1), { id: 8, kind: 'ok' })
  watches.reset(0)
  t.equal(watcher.isClosed, false, 'nothing was skipped')
  watches.reset(50)
  t.equal(watcher.isClosed, true, 'it comes back and asks for what it missed')
  t.equal(watches.watchCount, 0)
  t.equal(other.isClosed, false)
  await one.close()
})

t.test('O23: a watch over many events with long names arrives in parts, and nobody is cut off', async (t) => {
  const { clock, transport, hub: one, watches } = await hub()
  const stream = transport.connect()
  const name = 'x'.repeat(500)
  const [count, watchCount] = [20_000, 3]
  for (let revision = 1; revision <= count; revision++)
    watches.publish({ revision, kind: 'lock.granted', namespace: 'p', name, session: 1, owner: 'u' })
  t.ok(count * name.length * watchCount > limits.clientBacklogSizeMax)
  stream.onData!(request('hello', { hi }))
  for (let id = 8; id < 8 + watchCount; id++)
    stream.onData!(request('watch.start', { namespace: 'p', fromRevision: 1 }, id))
  const next = new Map<number, number>()
  let [backlogMax, isDone] = [0, false]
  while (!isDone && !stream.isClosed) {
    clock.endTurn()
    backlogMax = Math.max(backlogMax, stream.backlog)
    const frames = answers(stream, 'watch.start')
    for (const frame of frames) {
      if (frame.kind !== 'event' || frame.event.event !== 'watch') continue
      const { watch, change } = frame.event
      if (change.revision !== (next.get(watch) ?? 1)) t.fail(`watch ${watch} got ${change.revision}`)
      next.set(watch, change.revision + 1)
    }
    isDone = frames.length === 0
    stream.onDrain!()
  }
  t.notOk(stream.isClosed)
  t.same([...next.values()], Array(watchCount).fill(count + 1))
  t.ok(backlogMax < limits.clientBacklogSizeMax / 10, `${backlogMax} bytes waited at most`)
  await one.close()
})
