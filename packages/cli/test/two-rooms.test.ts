// Needs: cluster, time
// The commands of docs/two-rooms.md, with real members at loopback addresses. Those have no virtual address.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ResultOf } from '@tranca/client'
import { loadConfig } from '@tranca/node'
import t from 'tap'
import { tranca, until } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'

t.setTimeout(800_000)

function commandsOf(page: string): { machine: number; line: string }[] {
  const text = readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8')
  return [...text.replace(/\\\n\s*/g, '').matchAll(/^root@n(\d):~# tranca (.*)$/gm)].map(
    ([, machine, line]) => ({
      machine: Number(machine),
      line: line!,
    }),
  )
}

const commands = commandsOf('two-rooms.md')
t.strictSame(commandsOf('pt-BR/duas-salas.md'), commands, 'both languages have the same commands')

await t.test('only a declared witness may be in another subnet', async (t) => {
  const folder = t.testdir()
  const members = 'n1=10.0.1.1,n2=10.0.1.2,n3=10.0.3.3'
  const line = `init --cluster erp --members ${members} --id 1 --address 10.0.1.10/24 --interface eth0`
  const init = (more: string) => tranca([...`${line} ${more}`.split(' '), '--dir', folder], { state: folder })
  const refusals: [string, RegExp][] = [
    ['--places n1=a', /n3 is not in the network.*--witness/s],
    ['--witness n2', /n3 is not in the network/],
    ['--witness n9', /--witness: 'n9', expected n1, n2, n3/],
    ['--witness n1,n2,n3', /at least one member that may lead/],
    ['--witness n1 --start', /n1 is this machine/],
    ['--places room-a', /such as n1=room-a/],
    ['--places n1=a,n1=b', /each member once/],
    ['--places n1=', /expected letters/],
  ]
  for (const [more, stderr] of refusals) t.match(await init(more), { code: 2, stderr }, more)
  t.match(await init('--witness n3 --places n3=cloud'), { code: 0 })
  for (const file of ['node.yml', 'others/n3/node.yml'])
    t.hasStrict(loadConfig(join(folder, file)).members[2], { place: 'cloud', witness: true })
})

await t.test('the page works as written, and the loss of a room needs no command', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  let tokens: string[] = []
  const declared = async (machine: number) => {
    const members = await machines.json<ResultOf<'member.list'>['members']>(machine, 'member', 'list')
    return members.map(({ place, preferred, witness }) => [place, witness ?? false, preferred ?? false])
  }
  const expected = [
    ['room-a', false, true],
    ['room-b', false, false],
    ['cloud', true, false],
  ]
  // The drill `rooms` runs the rest, which needs systemd.
  const restore = commands.findIndex(({ line }) => line.startsWith('restore'))
  for (const { machine, line } of commands.slice(0, restore)) {
    const words = line
      .replace(/ --address \S+/, '')
      .replace(/10\.0\.\d\.(\d)/g, (_, last) => machines.host(Number(last)))
      .replace('TOKEN', tokens[machine - 2] ?? '')
      .split(' ')
    if (words[0] === 'init') words.push('--id', '1', '--recovery-file', machines.file('erp.recovery'))
    if (words[0] === 'init' || words[0] === 'join') words.push(...machines.place(machine))
    const ran = await machines.run(machine, ...words)
    t.equal(ran.code, 0, `${line}: ${ran.stderr}`)
    if (words[0] === 'init')
      tokens = [...ran.stdout.matchAll(/tranca join (\S+)$/gm)].map(([, token]) => token!)
    if (words[0] !== 'status') continue
    t.strictSame(await declared(1), expected)
    t.match(ran.stdout, /n1 is the preferred leader\.\nn3 is a witness.*PLACE.*room-a.*room-b.*cloud/s)
  }
  t.strictSame(await declared(1), expected)
  t.match(await machines.run(1, 'promote', 'n3'), { code: 1, stderr: /member set n3 --no-witness/ })
  t.match(await machines.run(1, 'member', 'set', 'n3'), { code: 2, stderr: /no setting is named/ })

  await machines.run(1, 'promote', 'n1')
  await machines.lose(1)
  await until('room B leads', async () => {
    const { stdout } = await machines.run(2, 'status', '-o', 'json')
    return (JSON.parse(stdout) as { leader?: { name: string } }).leader?.name === 'n2'
  })
  const token = await machines.invite(2, 'n1')
  t.match(await machines.run(1, 'join', token, '--place', 'room-c', '--witness', ...machines.place(1)), {
    code: 0,
  })
  t.strictSame((await declared(2))[0], ['room-c', true, false], 'join declares too')
})
