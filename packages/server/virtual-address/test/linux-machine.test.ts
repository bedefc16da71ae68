import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

// An `ip` that says what the test wants.
const folder = t.testdir({
  ip: `#!/bin/sh
cd "$(dirname "$0")"
while read -r command; do
  case "$command" in
    'address show dev'*) cat interface ;;
    'address show to'*) cat everywhere ;;
    'address del'*) . ./del ;;
    *) echo '[{"family":"inet","interface":"lo","forwarding":false}]' ;;
  esac
done
`,
  interface: '',
  everywhere: '',
  del: '',
})
chmodSync(join(folder, 'ip'), 0o755)
process.env.PATH = `${folder}:${process.env.PATH}`
const { LinuxMachine } = await import('../src/linux/linux-machine.ts')

const address = { local: '10.9.0.10', prefixlen: 32, valid_life_time: 3 }
const view = (addresses: readonly object[]): string =>
  `${JSON.stringify([{ ifname: 'eth0', flags: ['UP', 'LOWER_UP'], address: '02::1', addr_info: addresses }])}\n`

for (const { name, del, outcome } of [
  {
    name: 'the kernel was quicker',
    del: "echo 'Error: ipv4: Address not found.'; cat gone | tee interface > everywhere",
    outcome: {},
  },
  {
    name: 'its interface has another name by now',
    del: `echo 'Cannot find device "eth0"' | tee interface`,
    outcome: { obstacle: 'interfaceDown' },
  },
  { name: 'ip dies', del: 'exit 1', outcome: { obstacle: 'failed' } },
  {
    name: 'ip refuses',
    del: "echo 'RTNETLINK answers: No buffer space available'",
    outcome: { obstacle: 'failed' },
  },
]) {
  await t.test(`the address counts as dropped only if it is gone: ${name}`, async (t) => {
    for (const file of ['interface', 'everywhere']) writeFileSync(join(folder, file), view([address]))
    writeFileSync(join(folder, 'gone'), view([]))
    writeFileSync(join(folder, 'del'), del)
    const machine = new LinuxMachine({ address: '10.9.0.10', prefix: 24, interface: 'eth0' })
    const { reason, ...dropped } = { reason: '', ...(await machine.drop()) }
    machine.release()
    t.same(dropped, { kind: 'drop', ...outcome }, reason)
  })
}
