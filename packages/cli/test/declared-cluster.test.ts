// Needs: cluster
// `tranca init --config` on real processes: from empty machines to a cluster, a replacement, and a new secret.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { generateKeyPair } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import t from 'tap'
import { stringify } from 'yaml'
import { readMessage } from '../src/machine/join/messages.ts'
import { askAdmission, askReport, PSK_IDENTITY } from '../src/machine/setup/exchange.ts'
import { tomorrow } from '../src/machine/setup/permission.ts'
import { SetupStore } from '../src/machine/setup/store.ts'
import { until } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'
import { writeKeyFile } from './write-key-file.ts'

t.setTimeout(400_000)

await t.test('one file and one secret', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const vendor = generateKeyPair()
  const newSecret = () =>
    writeFileSync(machines.file('secret'), randomBytes(32).toString('hex'), { mode: 0o600 })
  newSecret()
  writeFileSync(machines.file('vendor.pem'), vendor.publicKeyPem)
  writeFileSync(machines.file('password'), 'a long enough password')
  const declaration = {
    cluster: 'erp',
    members: { n1: machines.host(1), n2: machines.host(2), n3: machines.host(3) },
    'secret-file': 'secret',
    'create-until': '2026-01-01',
    'vendor-key': 'vendor.pem',
    license: writeKeyFile(machines.directory, exampleLicense({ serial: 1 }), vendor),
    user: 'ti',
    'password-file': 'password',
    client: ['erp1'],
    'backup-command': `sh -c 'echo SECRET; echo SECRET >&2; exit 7' sh %p`,
    watcher: `http://${machines.host(9)}:9/KEY`,
  }
  writeFileSync(machines.file('cluster.yml'), stringify(declaration))
  const line = (n: number) => [
    'init',
    '--config',
    machines.file('cluster.yml'),
    '--id',
    String(n),
    ...machines.place(n),
  ]
  const apply = (n: number, ...more: string[]) => machines.json(n, ...line(n), ...more)
  const store = (n: number) => new SetupStore(machines.folder(n))
  const next = async (n: number) =>
    Number((await machines.run(n, 'sequence', 'next', 'invoice', '--kind', 'fast')).stdout)
  const permitted = ['--create-until', tomorrow(Date.now())]

  await t.test('empty machines wait for each other, and for a permission', async (t) => {
    const [third] = await Promise.all([apply(3), apply(1)])
    t.match(third, { changed: true, state: 'waiting', reason: /n2 \(\S+:5855, ECONNREFUSED/ })
    t.match(await machines.run(3, ...line(3), '--wait', '0s'), { code: 4, stderr: /No answer yet from n2/ })
    t.match(await machines.run(2, ...line(2), ...permitted, '--client', 'erp2'), {
      code: 1,
      stderr: /different on n1 \(--client\), n3/,
    })
    t.match(await machines.run(2, ...line(2)), { code: 1, stderr: /tranca restore/ })
    t.equal(store(1).state, 'empty')
  })

  await t.test('their services make the whole cluster', async (t) => {
    t.match(await apply(2, ...permitted, '--wait', '3m'), { changed: true, state: 'member' })
    t.match(await machines.json(3, 'key', 'show'), { serial: 1 })
    for (const name of ['alarm.yml', 'certs/authority.json'])
      t.ok(existsSync(join(machines.folder(3), name)), name)
    t.equal(await next(3), 1)
  })

  await t.test('a repeated command changes nothing, or names the difference', async (t) => {
    const folder = machines.folder(1)
    const files = () =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .map((name) => join(folder, name))
        .filter((file) => statSync(file).isFile())
    const times = () =>
      files()
        .filter((file) => !/\.(log|lock)$/.test(file))
        .map((file) => [file, statSync(file).mtimeMs])
    const before = times()
    t.strictSame(await apply(1), {
      changed: false,
      state: 'member',
      cluster: 'erp',
      name: 'n1',
      folder,
      recoveryFile: join(folder, 'export/erp.recovery'),
      clients: [{ name: 'erp1', folder: join(folder, 'export/erp1') }],
    })
    const other = await machines.run(
      1,
      ...line(1),
      '--user',
      'ana',
      '--http-port',
      '8444',
      '--watcher',
      `${declaration.watcher}2`,
    )
    t.match(other, {
      code: 2,
      stderr:
        /--http-port: given: 8444; in force: 8443\n.*node\.yml.*\n--user.*\n.*user add ana --role admin/,
    })
    t.notMatch(other.stderr, /KEY/)
    t.strictSame(times(), before)
    const having = (text: string) => files().filter((file) => readFileSync(file, 'utf8').includes(text))
    t.strictSame(having(readFileSync(machines.file('secret'), 'utf8')), [])
    t.strictSame(having(store(1).read('identity')!.key), [join(folder, 'setup.json')])
  })

  await t.test('a run protects a member that lacks node.founded', async (t) => {
    const fileOf = (n: number) => join(machines.folder(n), 'node.founded')
    for (const n of [1, 2, 3]) t.ok(existsSync(fileOf(n)))
    rmSync(fileOf(2))
    t.match(await apply(2), { changed: true })
    t.ok(existsSync(fileOf(2)))
  })

  await t.test('a member that has joined runs the backup command, and a run changes it', async (t) => {
    const name = 'erp-n3-20260101T000000Z-i1.tranca'
    await machines.json(3, 'backup', '--out', join(machines.data(3), 'backup', name))
    process.kill(Number(readFileSync(join(machines.folder(3), 'node.pid'), 'utf8')), 'SIGHUP')
    const doctor = async () => (await machines.run(3, 'doctor', '--all')).stdout.replace(/\s+/g, ' ')
    await until('doctor names the failure', async () =>
      /not leave n3: .*? exit status 7/.test(await doctor()),
    )
    const refused = await machines.run(3, ...line(3), '--backup-command', 'put SECRET')
    t.match(refused, { code: 2, stderr: /backup\.command.*%p/s })
    const log = readFileSync(join(machines.folder(3), 'node.log'), 'utf8')
    t.notMatch([log, await doctor(), refused.stderr].join(), /SECRET/)

    const copies = machines.file('the copies')
    mkdirSync(copies)
    const changed = ['--backup-command', `cp %p '${copies}'`]
    t.match(await apply(3, ...changed), { changed: true, applied: { length: 1, 0: 'backup-command' } })
    await until('doctor says so', async () => /last left the machine .*? from n3/.test(await doctor()))
    t.ok(readdirSync(copies).includes(name))
    t.match(await apply(3, ...changed), { changed: false })
    t.match(await apply(3), { changed: true })
  })

  await t.test('a run adds a client once, applies alarms, and revokes nobody', async (t) => {
    const more = ['--client', 'erp1,erp2', '--watcher', `${declaration.watcher}2`]
    const all = [1, 2, 3]
    await Promise.all(all.map((n) => apply(n, ...more)))
    const issuers = all.filter((n) => existsSync(join(machines.folder(n), 'export/erp2/erp2.key')))
    t.equal(issuers.length, 1)
    t.match(await machines.json(2, 'cert', 'list', 'erp2'), [
      { credentials: { length: 1, 0: { state: /^valid$/ } } },
    ])
    for (const n of all) t.match(readFileSync(join(machines.folder(n), 'alarm.yml'), 'utf8'), /KEY2/)
    t.match(await apply(2, ...more), { changed: false })
    const alarms = join(machines.folder(2), 'alarm.yml')
    writeFileSync(alarms, readFileSync(alarms, 'utf8').replace('KEY2', 'HAND'))
    t.match(await machines.run(2, ...line(2), ...more), { code: 0, stderr: /--watcher: .*edited by hand/ })
    t.match(readFileSync(alarms, 'utf8'), /HAND/)
    const issuer = issuers[0]!
    t.match(await machines.run(issuer, ...line(issuer)), {
      code: 0,
      stderr: /can still connect.*\n +tranca cert revoke erp2\n.*\nApplied: watcher\n/,
    })
    await machines.json(2, 'cert', 'revoke', 'erp2')
    const { stderr } = await machines.run(2, ...line(2), ...more)
    t.match(await machines.json(2, 'cert', 'list', 'erp2'), [
      { credentials: { length: 1, 0: { state: 'revoked' } } },
    ])
    const advice = /is revoked.*\n +tranca (.*) --out erp2 --force/.exec(stderr)![1]!.split(' ')
    t.match(await machines.json(2, ...advice, '--out', machines.file('erp2')), { recorded: true })
  })

  await t.test('the secret adds no member, and takes no place from a machine that is there', async (t) => {
    await machines.stop(1)
    const { key, machine } = store(1).read('identity')!
    const ask = (name: string) => askAdmission(key, machines.host(2), { name, machine })
    t.match(await ask('n4'), { refused: 'setupNotListed' })
    t.match(await ask('n3'), { refused: 'setupElsewhere' })
    t.match(await ask('n1'), { refused: 'setupElsewhere' }, 'also while its member is down')
    await machines.lose(1)
    t.match(await ask('n1'), { refused: 'setupElsewhere' }, 'or while it is silent')
    t.match(
      await askReport(key, { name: 'n3', host: machines.host(2) }),
      { state: 'silent' },
      'no machine answers for another',
    )
  })

  await t.test('a handshake that has not used the key counts as one without it', async (t) => {
    const socket = connect({
      host: machines.host(2),
      port: 5855,
      ciphers: 'TLS_AES_256_GCM_SHA384:TLS_AES_128_GCM_SHA256',
      pskCallback: () => ({ psk: randomBytes(32), identity: PSK_IDENTITY }),
      rejectUnauthorized: false,
    })
    t.teardown(() => void socket.destroy())
    await once(socket, 'secureConnect')
    socket.write('{"action":"report"}\n')
    t.strictSame(await readMessage(socket, 1_024), { refused: 'joinTokenUnknown' })
  })

  await t.test('the first member is replaced, once a member has the new secret', async (t) => {
    const old = store(2).read('identity')!.key
    newSecret()
    t.match(await machines.run(1, ...line(1), ...permitted), {
      code: 1,
      stderr: /secret .* is different on n2, n3/,
    })
    t.match(await apply(2), { changed: true })
    t.match(await askReport(old, { name: 'n2', host: machines.host(2) }), { state: 'otherSecret' })
    await until('n1 has joined', async () => !store(1).has('pending'))
    t.ok((await next(1)) > 1, 'it is the same cluster')
    t.match(readFileSync(join(machines.folder(1), 'node.yml'), 'utf8'), /^generation: 1$/m)
  })

  await t.test('without setup.json, a member does not answer to the secret', async (t) => {
    const { key } = store(2).read('identity')!
    const ask = () => askReport(key, { name: 'n2', host: machines.host(2) })
    t.match(await ask(), { state: 'member' })
    rmSync(join(machines.folder(2), 'setup.json'))
    t.match(await ask(), { state: /^(silent|otherSecret)$/ })
  })
})
