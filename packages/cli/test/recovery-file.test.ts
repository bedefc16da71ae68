// Needs: cluster, time
// Two machines are lost, and then all: real members, with the commands of docs/recovery.md.

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Finding } from '@tranca/health'
import { loadConfig, readSource } from '@tranca/node'
import { clientAddresses } from '@tranca/node/for-gateway'
import t from 'tap'
import { parseDocument } from 'yaml'
import { Context } from '../src/context.ts'
import { foretellLicenses, tellHardlocks } from '../src/machine/hardlocks.ts'
import type { Invited } from '../src/machine/join/invite.ts'
import { run } from '../src/run.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo, until } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'

t.setTimeout(800_000)

await t.test(
  'a cluster comes back from one machine, and from a backup with the recovery file',
  onlyLinux(),
  async (t) => {
    const machines = new Machines(t)
    const [backup, recovery] = [machines.file('erp.tranca'), machines.file('erp.recovery')]
    const indexOf = async (source: string) =>
      String((await machines.json<{ index: number }>(1, 'backup', 'show', source)).index)
    const next = async (machine: number) =>
      (await machines.run(machine, 'sequence', 'next', 'order')).stdout.trim()
    const correct = (machine: number, value: string) =>
      machines.json(machine, 'sequence', 'set', 'order', value, '--reason', 'largest number in the ERP')
    const joinAs = async (machine: number, { token }: Invited) => {
      const { code, stderr } = await machines.join(machine, token)
      if (code !== 0) throw new Error(stderr)
    }

    await t.test('at a terminal, init asks', async (t) => {
      const members = [1, 2, 3].map((id) => `n${id}=${machines.host(id)}`).join(',')
      const answers = ['', 'erp', 'n1=', members, '', '', '', 'ti', '', '', '', '']
      const io = {
        ...memoryIo({}, Date.now),
        ask: async () => answers.shift()!,
        askSecret: async () => 'a long password',
      }
      const args = ['init', '--id', '1', '--recovery-file', recovery, ...machines.place(1), '-o', 'json']
      t.equal(await run(args, io), 0, io.err())
      t.strictSame(answers, [])
      t.match(io.err(), /this answer is required\. Try again\.\n--members: "": expected a host name/)
      const { invitations, password } = JSON.parse(io.out()) as { invitations: Invited[]; password?: string }
      t.equal(password, undefined)
      t.match(await machines.run(1, 'backup', 'show', recovery), { code: 5, stderr: /is a recovery file/ })
      await joinAs(2, invitations[0]!)
      await machines.json(2, 'sequence', 'next', 'order', '--width', '4')
      t.equal(await next(2), '0002')
    })

    await t.test('only n2 is left, and its file lacks itself, as after init --add', async (t) => {
      await machines.stop(2)
      await machines.stop(1)
      const file = join(machines.folder(2), 'node.yml')
      const document = parseDocument(readFileSync(file, 'utf8'))
      for (const at of [2, 1]) document.deleteIn(['members', at])
      document.setIn(['listen', 'peer'], `${machines.host(2)}:5655`)
      document.setIn(['listen', 'client'], `${machines.host(2)}:5555`)
      writeFileSync(file, document.toString())
      const config = loadConfig(file)
      t.strictSame(
        clientAddresses(config),
        [2, 1].map((id) => `${machines.host(id)}:5555`),
        'the gateway',
      )
      t.equal(clientAddresses({ ...config, listen: { client: '0.0.0.0:5555' } })[0], '127.0.0.1:5555')
      t.equal(clientAddresses({ ...config, listen: { client: '[::]:5555' } })[0], '[::1]:5555')

      const from = join(machines.data(2), 'data')
      const args = ['restore', '--from', from, '--config', file, '--start', '--index', await indexOf(from)]
      const { invitations } = await machines.json<{ invitations: Invited[] }>(2, ...args)
      t.strictSame(
        invitations.map(({ name }) => name),
        ['n1', 'n3'],
      )
      // The machine of n1 returns with its old data, and the printed line brings it back.
      t.match(await machines.join(1, invitations[0]!.token), { code: 2, stderr: /start this\s+member once/ })
      machines.start(1)
      const log = join(machines.folder(1), 'node.log')
      await until('n1 has met the restored cluster', () =>
        /older than the restore/.test(readFileSync(log, 'utf8')),
      )
      // The log line may come before the directory has recorded it.
      const stored = () => readSource(join(machines.data(1), 'data')).catch(() => undefined)
      await until('its directory knows that', async () => (await stored())?.supersededBy !== undefined)
      await machines.stop(1)
      t.match(await machines.join(1, invitations[1]!.token), { code: 2, stderr: /for another machine \(n3,/ })
      await joinAs(1, invitations[0]!)
      await correct(1, '0005')
      t.equal(await next(1), '0006')
      await machines.json(1, 'backup', '--out', backup)
    })

    await t.test('all are lost, and the new machines have other addresses', async (t) => {
      await Promise.all([machines.lose(1), machines.lose(2)])
      const [, folder, ...data] = machines.place(4)
      const members = ['--members', [1, 2, 3].map((id) => `n${id}=${machines.host(id + 3)}`).join(',')]
      const index = await indexOf(backup)
      const restore = (file: string, ...more: string[]) => {
        const place = ['--config', join(folder!, 'node.yml'), ...data]
        return machines.run(
          4,
          'restore',
          '--from',
          backup,
          '--recovery-file',
          file,
          '--start',
          ...place,
          ...more,
        )
      }
      const text = readFileSync(recovery, 'utf8')
      for (const damaged of [text.slice(0, -10), text.replace('8443', '8444'), '']) {
        writeFileSync(machines.file('damaged'), damaged)
        t.match(await restore(machines.file('damaged'), '--index', index), {
          code: 2,
          stderr: /damaged, or not/,
        })
      }
      t.match(await restore(recovery, '--members', 'n9=127.0.0.1'), { stderr: /n9.*n1, n2, n3/ })
      t.match(await restore(recovery, ...members), { code: 2, stderr: `add --index ${index}` })
      t.ok(machines.isBare(4))

      // As a mail program or an editor on Windows would keep it.
      writeFileSync(recovery, `\ufeff${text.replaceAll('\n', '\r\n')}`)
      const { code, stdout, stderr } = await restore(recovery, ...members, '--index', index)
      t.equal(code, 0, stderr)
      t.notMatch(stderr, /previous data|hardlock/)
      const [, token] = new RegExp(`^n2, ${machines.host(5)}:\\n {2}tranca join (\\S+)$`, 'm').exec(stdout)!
      t.match(await machines.join(5, token!), { code: 0 })
      t.match(await machines.json(5, 'user', 'list'), [{ name: 'ti' }])
      await correct(5, '0009')
      t.equal(await next(5), '0010')

      const outdated = async () => {
        const { findings } = JSON.parse((await machines.run(5, 'doctor', '-o', 'json')).stdout) as {
          findings: Finding[]
        }
        return findings.find(({ code }) => code === 'recoveryFileOutdated')?.values.list
      }
      t.match(stderr, /The settings come from the recovery file/)
      t.equal(await outdated(), undefined)
      for (const folder of [4, 5].map((machine) => machines.folder(machine))) {
        appendFileSync(
          join(folder, 'node.yml'),
          'access:\n  rights: [{ client: test, namespaces: [test] }]\n',
        )
        process.kill(Number(readFileSync(join(folder, 'node.pid'), 'utf8')), 'SIGHUP')
      }
      await until('doctor names the changed setting', async () => (await outdated()) === 'access')

      const fresh = machines.file('fresh.recovery')
      await machines.json(5, 'backup', '--recovery-file', fresh, '--dir', machines.folder(5))
      t.equal(await outdated(), undefined)
      t.match((await machines.run(5, 'history')).stdout, /a recovery file was written on n2/)
      const secretsOf = (content: string) => JSON.parse(content).content.secrets
      t.strictSame(
        secretsOf(readFileSync(fresh, 'utf8')),
        secretsOf(text),
        "so the ERP's certificates stay good",
      )
    })

    await t.test('restore says what the hardlocks need', async (t) => {
      const io = memoryIo()
      const config = loadConfig(join(machines.folder(4), 'node.yml'))
      const source = { ...(await readSource(backup)), hardlocks: ['tpm-1', 'tpm-2'] }
      await foretellLicenses(new Context(io, new Texts('en'), {}), source, config)
      t.match(io.err(), /after the restore nobody gets a license[\s\S]*\(tpm-1, tpm-2\)/)
      await tellHardlocks(new Context(io, new Texts('en'), {}), source, config)
      t.match(io.err(), /has none of those\nthat it lists \(tpm-1, tpm-2\)[\s\S]*hardlock tpm request --all/)
    })
  },
)
