import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type OnReadOpts, type Socket } from 'node:net'
import t from 'tap'
import { EndedSockets } from '../src/transport/ended-sockets.ts'
import { wireOf } from '../src/transport/transport.ts'

await t.test('a few are freed at once, and a limited number later in batches', async (t) => {
  const timers: (() => void)[] = []
  const sockets = new EndedSockets({ setTimer: (callback) => timers.push(callback) })
  let freed = 0
  const end = (count: number): number => {
    for (let at = 0; at < count; at++) sockets.add({ destroy: () => void freed++ })
    return freed
  }
  t.equal(end(100), 16)
  t.equal(end(1_900), 2_000 - 1_024)
  timers.shift()!()
  t.equal(freed, 2_000 - 1_024 + 16)
  while (timers.length > 0) timers.shift()!()
  t.equal(freed, 2_000)
  t.equal(end(1), 2_001, 'the next one at once again')
})

await t.test('each of many connections reports its end once, and is freed', async (t) => {
  const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const sockets: Socket[] = []
  const errors: (Error | undefined)[] = []
  const open = (onread: OnReadOpts): Socket => {
    sockets.push(connect({ host: '127.0.0.1', port, onread }))
    return sockets.at(-1)!
  }
  const ignore = (): void => undefined
  for (let at = 0; at < 40; at++) {
    wireOf(open, 'connect', {
      onOpen: ignore,
      onData: ignore,
      onDrain: ignore,
      onClose: (error) => errors.push(error),
    })
  }
  await Promise.all(sockets.map((socket) => once(socket, 'close')))
  t.strictSame(errors, Array(40).fill(undefined))
})
