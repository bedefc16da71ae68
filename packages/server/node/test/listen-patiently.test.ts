// Needs: cluster
import { createServer } from 'node:net'
import { pino } from 'pino'
import t from 'tap'
import { systemClock } from '../src/environment/clock.ts'
import { listenPatiently } from '../src/environment/listen-patiently.ts'
import { tcpTransport } from '../src/environment/transport.ts'
import { openNode } from '../src/index.ts'
import { TestCluster } from './cluster-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const silent = pino({ level: 'silent' })

function failing(code: string, times: number) {
  let count = 0
  return async () => {
    if (count++ < times) throw Object.assign(new Error(code), { code })
    return count
  }
}

t.test('an address that is not there yet is waited for, and that is reported', async (t) => {
  const lines: object[] = []
  const logger = pino({}, { write: (line: string) => lines.push(JSON.parse(line)) })
  const clock = new VirtualClock()
  const patience = new AbortController().signal
  const open = failing('EADDRNOTAVAIL', 3)
  const told: string[][] = []
  const onDelayed = (...what: string[]) => told.push(what)
  const listening = listenPatiently({ address: '10.0.0.1:5555', open, patience, onDelayed, clock, logger })
  let port: number | undefined
  void listening.then((bound) => {
    port = bound
  })
  while (port === undefined) {
    await new Promise(setImmediate)
    clock.advance(1_000)
  }
  t.equal(port, 4)
  t.strictSame(told, [['10.0.0.1:5555', 'EADDRNOTAVAIL']])
  t.match(lines, Array(3).fill({ address: '10.0.0.1:5555', code: 'EADDRNOTAVAIL' }))
})

t.test('a port that is still in use is taken when it is free', async () => {
  const other = createServer()
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve))
  const address = `127.0.0.1:${(other.address() as { port: number }).port}`
  const logger = pino({}, { write: () => other.close() })
  const patience = new AbortController().signal
  const open = () => tcpTransport.listen(address, () => {})
  const listener = await listenPatiently({ address, open, patience, clock: systemClock, logger })
  await listener.close()
})

t.test(
  'what does not pass is a failure at once; so is all of it without patience, or when it is over',
  async (t) => {
    const clock = new VirtualClock()
    const stop = new AbortController()
    const patience = stop.signal
    const address = ':80'
    const options = { address, patience, clock, logger: silent }
    await t.rejects(listenPatiently({ ...options, open: failing('EACCES', 1) }), { code: 'EACCES' })
    const unwaited = { ...options, patience: undefined, open: failing('EADDRINUSE', 1) }
    await t.rejects(listenPatiently(unwaited), { code: 'EADDRINUSE' })
    const waiting = listenPatiently({ ...options, open: failing('EADDRINUSE', 9) })
    stop.abort()
    await t.rejects(waiting, { code: 'EADDRINUSE' })
  },
)

t.test('a member that waits for its admin port takes part as soon as that is free', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  await cluster.stopNode(3)
  const other = createServer()
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve))
  const admin = `127.0.0.1:${(other.address() as { port: number }).port}`
  let tries = 0
  // The others have met it by then.
  const logger = pino(
    {},
    { write: (line) => void (line.includes('cannot listen yet') && ++tries === 3 && other.close()) },
  )
  const patience = new AbortController().signal
  cluster.nodes.set(3, await openNode(cluster.configOf(3, { listen: { admin } }), { logger, patience }))
  await cluster.whenEqual()
})
