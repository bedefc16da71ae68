// Needs: cluster
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { CommandMachine } from '../src/command-machine.ts'

await t.test('a program that drops the address late does not take it from the next leader', async (t) => {
  const folder = t.testdir({ log: '' })
  const [gate, log] = [join(folder, 'gate'), join(folder, 'log')]
  execFileSync('mkfifo', [gate])
  const place = { address: '10.9.0.10', interface: 'eth0' }
  const machine = new CommandMachine(place, {
    onTake: ['sh', '-c', `echo take >> '${log}'`],
    onDrop: ['sh', '-c', `read go < '${gate}'; echo drop >> '${log}'`],
  })
  const soon = () => performance.now() + 60_000
  await machine.renew(soon())
  const ended: string[] = []
  const orders = [
    // Its time was over, and the same is ordered by the member that leads no longer. Then it leads again.
    machine.drop().then(() => ended.push('drop')),
    machine.drop().then(() => ended.push('drop again')),
    machine.renew(soon()).then(() => ended.push('take')),
  ]
  await Promise.all([...orders, writeFile(gate, 'go\n')])
  t.same(ended, ['drop', 'drop again', 'take'])
  t.equal(readFileSync(log, 'utf8'), 'take\ndrop\ntake\n')
  await Promise.all([machine.close(), writeFile(gate, 'go\n')])
  await machine.renew(performance.now())
  t.equal(readFileSync(log, 'utf8'), 'take\ndrop\ntake\ndrop\n', 'an order that comes too late does nothing')
})

await t.test('a program gets the configured time', async (t) => {
  const place = { address: '10.9.0.10', interface: 'eth0' }
  const machine = new CommandMachine(place, { onTake: ['sleep', '600'], mostMs: 50 })
  t.strictSame(await machine.renew(performance.now() + 60_000), {
    kind: 'renew',
    obstacle: 'failed',
    reason: 'sleep took longer than 50 ms',
  })
})
