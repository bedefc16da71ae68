import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { Helper } from '../src/helper/helper.ts'
import { Lines, type Request, writeReply } from '../src/helper/protocol.ts'

t.test('what a helper has left undone is told to the one that takes its place', async (t) => {
  // The path of a socket has at most 107 bytes.
  const folder = mkdtempSync(join(tmpdir(), 'tranca-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const socket = join(folder, 'helper')
  // Helpers that this test speaks for. No process has these numbers.
  const [first, second] = [2 ** 30, 2 ** 30 + 1]
  const heard: Request[] = []
  const server = createServer((node) => {
    t.teardown(() => node.destroy())
    const lines = new Lines()
    node.write(writeReply({ began: first }))
    node.setEncoding('utf8').on('data', (chunk: string) =>
      lines.read(chunk, (line) => {
        const request = JSON.parse(line) as Request
        heard.push(request)
        if (heard.length === 1) node.write(writeReply({ began: second }))
        else node.end(writeReply({ number: request.number, outcome: { kind: 'drop' } }))
      }),
    )
  })
  t.teardown(() => server.close())
  await once(server.listen(socket), 'listening')
  const helper = new Helper({ address: '10.9.0.10', prefix: 24, interface: 'eth0' }, { socket })
  t.same(await helper.drop(), { kind: 'drop' })
  t.same(heard, [heard[0], heard[0]], 'the same order again')
  t.equal(helper.restarts, 1)
})
