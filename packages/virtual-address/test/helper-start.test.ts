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
