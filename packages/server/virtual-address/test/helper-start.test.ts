import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import t from 'tap'
import { Helper } from '../src/helper/helper.ts'
import { writeReply } from '../src/helper/protocol.ts'
import { limits } from '../src/limits.ts'

const skip = process.platform === 'win32' && 'needs Unix sockets'

await t.test('a helper that starts slowly does not count as hung', { skip }, async (t) => {
  const socket = join(tmpdir(), `tranca-helper-start-${process.pid}.sock`)
  const server = createServer().listen(socket)
  const helper = new Helper({ address: '10.9.0.10', prefix: 24, interface: 'eth0' }, { socket })
  const [connection] = (await once(server, 'connection')) as [Socket]
  mock.timers.enable({ apis: ['setTimeout'] })
  const dropped = helper.drop()
  for (let times = 0; times < 4; times++) mock.timers.tick(limits.helperMs)
  connection.resume().write(writeReply({ number: 1, outcome: { kind: 'drop' } }))
  const outcome = await dropped
  mock.timers.reset()
  t.strictSame(outcome, { kind: 'drop' })
  await helper.close()
  server.close()
})

await t.test('a member that was frozen reads the answer, and kills no helper', { skip }, async (t) => {
  const socket = join(tmpdir(), `tranca-helper-frozen-${process.pid}.sock`)
  const server = createServer().listen(socket)
  const helper = new Helper({ address: '10.9.0.10', prefix: 24, interface: 'eth0' }, { socket })
  const [connection] = (await once(server, 'connection')) as [Socket]
  const kills = t.capture(process, 'kill', () => true)
  const answer = (number: number) => connection.write(writeReply({ number, outcome: { kind: 'drop' } }))
  connection.resume().write(writeReply({ began: process.pid }))
  await Promise.all([helper.drop(), answer(1)])

  // A process that wakes runs each timer that is due once, however long it was frozen.
  const due: (() => void)[] = []
  const timers = mock.method(globalThis, 'setTimeout', (run: () => void) => void due.push(run))
  const dropped = helper.drop()
  timers.mock.restore()
  for (const run of due) run()
  answer(2)
  t.strictSame([due.length, await dropped, kills().length], [1, { kind: 'drop' }, 0])
  await helper.close()
  server.close()
})
