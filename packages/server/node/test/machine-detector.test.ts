import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import t from 'tap'
import { LeaderProbes } from '../src/duties/leader-probes.ts'
import { tcpTransport } from '../src/environment/transport.ts'
import { probeAfterMs } from '../src/peers/probe-after.ts'

const usual = { heartbeatMs: 50, electionMs: 500 }
const PEER = '10.0.0.1:5556'
const CLIENT = '10.0.0.1:5555'

/** A follower of member 1, whose ticks the test gives. */
function follower({ timing = usual, mode = 'safe', roundTripMs = 0.2, addresses = [PEER] } = {}) {
  const raft = { role: 'follower', leader: 1, silentTicks: 0 }
  const open = new Map<() => void, string>()
  const seen = { probed: [] as number[], gone: [] as number[] }
  const probe = (address: string, answered: () => void) => {
    if (address === PEER) seen.probed.push(raft.silentTicks)
    open.set(answered, address)
    return () => void open.delete(answered)
  }
  const context = {
    config: { timing, reads: { mode } },
    environment: { transport: { probe } },
    members: { find: () => ({ client: 'erp.example:5555' }) },
    replica: () => ({ raft }),
  }
  const machine = { addresses, roundTripMs, probeAfterMs: probeAfterMs({ timing, reads: { mode: 'safe' } })! }
  const machineOf = (id: number) => (id === 1 ? machine : undefined)
  const probes = new LeaderProbes(context as never, { machineOf }, () => {
    seen.gone.push(raft.silentTicks)
    raft.leader = 0
  })
  /** @param answering the addresses at which the machine answers before the next tick */
  const pass = (ticks: number, answering: readonly string[] = []): void => {
    for (let tick = 0; tick < ticks; tick++) {
      raft.silentTicks++
      probes.raftTick()
      for (const [answered, address] of open) if (answering.includes(address)) answered()
    }
  }
  return { seen, open, pass, hear: () => Object.assign(raft, { silentTicks: 0 }) }
}

await t.test('a machine that answers none of five probes is gone', async (t) => {
  const { seen, open, pass } = follower()
  pass(50)
  t.strictSame(seen, { probed: [7, 8, 9, 10, 11], gone: [13] })
  t.equal(open.size, 0, 'no probe stays open')
})

await t.test('a leader whose heartbeats come is not probed', async (t) => {
  const { seen, pass, hear } = follower()
  for (let beat = 0; beat < 20; beat++) {
    pass(6)
    hear()
  }
  t.strictSame(seen, { probed: [], gone: [] })
})

await t.test('a leader that pauses is probed now and then, until its machine fails too', async (t) => {
  const { seen, pass } = follower()
  pass(25, [PEER])
  t.strictSame(seen, { probed: [7, 14, 21], gone: [] })
  pass(25)
  t.strictSame(seen.gone, [34])
})

await t.test('one answer is enough, at any port and on any path', async (t) => {
  const second = '10.0.1.1:5556'
  for (const answering of [CLIENT, second]) {
    const { seen, pass } = follower({ addresses: [PEER, second] })
    pass(49, [answering])
    t.strictSame(seen.gone, [], answering)
  }
})

await t.test('a message of the leader ends the probes', async (t) => {
  const { seen, open, pass, hear } = follower()
  pass(12)
  hear()
  pass(6)
  t.strictSame([seen.gone, open.size], [[], 0])
})

await t.test('after a probe was lost, more of them must fail for a while', async (t) => {
  for (const [calmTicks, gone] of [
    [0, 20],
    [1_000, 13],
  ] as const) {
    const { seen, pass, hear } = follower()
    pass(7)
    pass(1, [PEER])
    for (let tick = 0; tick < calmTicks; tick++) {
      hear()
      pass(1)
    }
    hear()
    pass(50)
    t.strictSame(seen.gone, [gone])
  }
})

await t.test('the times grow with the election time-out and with the round trip', async (t) => {
  const patient = follower({ timing: { heartbeatMs: 50, electionMs: 5_000 } })
  patient.pass(500)
  t.strictSame(patient.seen, { probed: [70, 80, 90, 100, 110], gone: [130] })
  const far = follower({ roundTripMs: 40 })
  far.pass(50)
  t.strictSame(far.seen, { probed: [7, 8, 9, 10, 11], gone: [17] })
})

await t.test('probes on their way to a distant leader do not count as lost', async (t) => {
  const { seen, pass, hear } = follower({ roundTripMs: 30 })
  pass(9)
  pass(1, [PEER])
  hear()
  pass(50)
  t.strictSame(seen.gone, [16])
})

await t.test('with lease reads, nobody is replaced before the time-out', async (t) => {
  t.equal(probeAfterMs({ timing: usual, reads: { mode: 'lease' } }), undefined)
  const { seen, pass } = follower({ mode: 'lease' })
  pass(50)
  t.strictSame(seen, { probed: [], gone: [] })
})

await t.test('a real kernel answers at a port that is open, and at one that is closed', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const probe = () => new Promise<void>((resolve) => tcpTransport.probe!(address, resolve))
  const [[socket]] = await Promise.all([once(server, 'connection'), probe()])
  await once(socket.resume(), 'close')
  t.equal(socket.bytesRead, 0, 'the probe hangs up without a word')
  await once(server.close(), 'close')
  await t.resolves(probe())
})
