// Needs: root, network
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { Helper } from '../src/helper/helper.ts'
import { writeReply } from '../src/helper/protocol.ts'
import { Lab, whyNoHosts } from './lab.ts'

const skip = whyNoHosts()

const member = `const { createServer } = require('node:net')
  createServer().listen(5655, () => createServer().listen(5656, () => console.log('ready')))`

/**
 * The source of a program that calls `knock` (which opens an empty TCP connection) for each address in its arguments,
 * and prints the addresses that were reached. It does not wait for the first address, which the test makes unreachable.
 */
const knocker = `import { knock } from '${new URL('../src/linux/knock.js', import.meta.url)}'
  const [first, ...others] = process.argv.slice(1)
  const cancel = knock(first, () => console.log(first))
  for (const address of others) {
    await new Promise((arrived) => knock(address, arrived))
    console.log(address)
  }
  cancel()`

await t.test('a knock arrives at a stalled member, but not with half a handshake', { skip }, async (t) => {
  const lab = new Lab()
  t.teardown(() => lab.remove())
  await lab.make()
  const inHost = (host: string): string[] => ['netns', 'exec', lab.space(host)]
  const stalled = spawn('ip', [...inHost('b'), process.execPath, '-e', member])
  t.teardown(() => stalled.kill('SIGKILL'))
  await once(stalled.stdout, 'data')
  stalled.kill('SIGSTOP')
  // On port 5656, the firewall lets only the first packet (SYN) of a connection in, so the TCP handshake never
  // completes on the listening side. That simulates a cable that is pulled during the handshake.
  const rules = `add table inet lab; add chain inet lab input { type filter hook input priority 0; }
    add rule inet lab input tcp dport 5656 tcp flags & syn == 0 drop`
  await lab.ip(...inHost('b'), 'nft', rules)

  const whole = ['10.9.0.2:5655', '[fd09::2]:5655', '10.9.0.2:5655']
  const program = [process.execPath, '--input-type=module', '-e', knocker]
  const arrived = await lab.ip(...inHost('a'), 'timeout', '20', ...program, '10.9.0.2:5656', ...whole)
  t.strictSame(arrived.trim().split('\n'), whole)
})

await t.test('a member accepts a waiting knock before it acts on a probe', { skip }, async (t) => {
  const [socket, port] = ['helper', 'port'].map((name) =>
    join(tmpdir(), `tranca-${name}-${process.pid}.sock`),
  )
  const events: string[] = []
  const helperServer = createServer().listen(socket)
  const memberServer = createServer(() => events.push('knock')).listen(port)
  const helper = new Helper({ address: '10.9.0.10', prefix: 24, interface: 'eth0' }, { socket })
  const [connection] = (await once(helperServer, 'connection')) as [Socket]

  const probed = helper.probe().then(() => events.push('probe'))
  await once(connection, 'data')
  // The probe's result and a new connection become ready in the same iteration of the event loop, as they would after a
  // stall. The probe's result comes first.
  connection.write(writeReply({ number: 1, outcome: { kind: 'probe', own: 'm1' } }))
  const knock = connect(port!)
  await probed
  t.strictSame(events, ['knock', 'probe'])

  knock.destroy()
  await helper.close()
  helperServer.close()
  memberServer.close()
})
