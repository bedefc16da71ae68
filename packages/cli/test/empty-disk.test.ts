// Needs: cluster
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { Invited } from '../src/machine/join/invite.ts'
import { until } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'

t.setTimeout(300_000)

const at = (machines: Machines, machine: number, name: string) => join(machines.folder(machine), name)

function whenHealthy(machines: Machines, machine: number): Promise<unknown> {
  return until('all members work', async () => {
    const { code, stdout } = await machines.run(machine, 'health', '-o', 'json')
    return code === 0 && JSON.parse(stdout).nodes.every(({ ok }: { ok: boolean }) => ok)
  })
}

await t.test('a plain init founds its cluster, and is protected only afterwards', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const place = machines.place(1)
  mkdirSync(machines.folder(1))
  writeFileSync(at(machines, 1, 'node.founded'), 'of a former member')
  const members = `n1=${machines.host(1)}`
  await machines.json(1, 'init', '--cluster', 'erp', '--members', members, '--id', '1', ...place)
  const config = at(machines, 1, 'node.yml')
  // Members at loopback addresses share one machine, and so its admin port.
  writeFileSync(config, readFileSync(config, 'utf8').replace('127.0.0.1:', `${machines.host(1)}:`))
  const text = readFileSync(config, 'utf8')
  t.match(await machines.run(1, 'node', 'protect'), { code: 1, stderr: /belongs to no cluster yet/ })
  machines.start(1)
  await whenHealthy(machines, 1)
  t.match(await machines.json(1, 'node', 'protect'), { changed: true, file: at(machines, 1, 'node.founded') })
  t.match(await machines.json(1, 'node', 'protect'), { changed: false })
  t.equal(readFileSync(config, 'utf8'), text, 'the last release can still read the configuration')
})

await t.test('members whose disks are not mounted wait for a restore', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const { invitations } = await machines.json<{ invitations: Invited[] }>(1, ...machines.initArgs(2))
  t.match(await machines.join(2, invitations[0]!.token), { code: 0 })
  const backup = machines.file('erp.tranca')
  await machines.json(1, 'backup', '--out', backup)
  for (const machine of [1, 2]) {
    t.ok(existsSync(at(machines, machine, 'node.founded')))
    await machines.stop(machine)
    renameSync(machines.data(machine), `${machines.data(machine)}.away`)
  }
  for (const machine of [1, 2]) machines.start(machine)
  for (const machine of [1, 2])
    await until('the log names the cure', async () =>
      /node\.founded.*tranca restore/.test(readFileSync(at(machines, machine, 'node.log'), 'utf8')),
    )
  await until('doctor names the cure', async () => {
    const { code, stdout } = await machines.run(1, 'doctor')
    return code !== 0 && /node\.founded.*tranca\s+restore/s.test(stdout)
  })

  for (const machine of [1, 2]) await machines.stop(machine)
  const { index } = await machines.json<{ index: number }>(1, 'backup', 'show', backup)
  const config = at(machines, 1, 'node.yml')
  await machines.json(1, 'restore', '--from', backup, '--config', config, '--index', String(index))
  for (const machine of [1, 2]) machines.start(machine)
  await whenHealthy(machines, 2)

  for (const machine of [1, 2]) await machines.lose(machine)
  rmSync(machines.file('erp.recovery'))
  mkdirSync(join(machines.data(1), 'backup'), { recursive: true })
  renameSync(backup, join(machines.data(1), 'backup/erp.tranca'))
  t.match(await machines.run(1, ...machines.initArgs(1)), { code: 2, stderr: /backup\s+of\s+an\s+earlier/ })
  t.notOk(existsSync(machines.folder(1)), 'init makes no new cluster beside that backup')
})
