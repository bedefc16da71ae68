// Needs: cluster
// Hardlocks as an administrator meets them: on a cluster of real processes with soft ones, and on this machine.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { formatKeyFile, type LicenseKey, signKey } from '@tranca/license-key'
import { loadConfig } from '@tranca/node'
import t from 'tap'
import { parse } from 'yaml'
import { run } from '../src/run.ts'
import { memoryIo, startDev, tranca, trancaJson, until } from './kit.ts'

const state = t.testdir({})
const directory = join(state, 'dev')
const { dev, said } = await startDev(directory, { args: ['--hardlock', 'soft'] }, { state })
t.teardown(async () => {
  dev.kill('SIGINT')
  await dev.ended
})
const { addresses } = said
const here = { state, addresses }

interface Member {
  readonly name: string
  readonly may?: boolean
}
/** Also while nobody may lead, which is an exit code of its own. */
const members = async () => {
  const { stdout } = await tranca(['hardlock', 'status', '-o', 'json'], here)
  return (JSON.parse(stdout) as { members: Member[] }).members.map(({ name, may }) => [name, may])
}

/**
 * Each member looks at its own hardlock once in a second, and answers for itself: what one says already, another one may say a
 * moment later.
 */
const isSaid = (command: string, words: RegExp) =>
  until(`${command}: ${words}`, async () => words.test((await tranca([command], here)).stdout))

await t.test('with soft hardlocks every member may lead, and says so', async (t) => {
  await until('all are proved', async () => (await members()).every(([, may]) => may))
  await isSaid('status', /( +ok\n.*){3}/s)
  const io = memoryIo({ XDG_STATE_HOME: state, TRANCA_ADDRESSES: addresses.join(',') })
  await run(['status', '--lang', 'pt-BR'], io)
  const table = io.out().split('\n\n')[1]!.split('\n')
  t.ok(Math.max(...table.map(({ length }) => length)) <= 80, io.out())
  await isSaid('doctor', /warn +n1, n2, n3: a soft hardlock is in use: .* until 20\d\d-/)
  t.match((await tranca(['doctor'], here)).stdout, /ok +The license key of Development is valid until/)
  t.equal(
    (await tranca(['license', 'explain', '4000', '--user', 'ana'], here)).code,
    0,
    'its key has a product to try',
  )
})

await t.test('a member without its hardlock is not made the leader, and the reason is told', async (t) => {
  const leader = await until('somebody leads', async () => {
    return (await trancaJson<{ leader?: { name: string } }>(['status'], here)).leader?.name
  })
  const victim = ['n1', 'n2', 'n3'].find((name) => name !== leader)!
  const other = ['n1', 'n2', 'n3'].find((name) => name !== leader && name !== victim)!
  const file = join(directory, 'hardlocks', victim, `${victim}.hardlock`)
  renameSync(file, `${file}.away`)
  await until('it is missed', async () => (await members()).some(([name, may]) => name === victim && !may))

  await isSaid('status', new RegExp(`${victim} may not lead: hardlock absent since [^]*${victim} .* no\\n`))
  const refused = await tranca(['promote', victim], here)
  t.equal(refused.code, 1)
  t.match(refused.stderr, new RegExp(`${victim} may not lead: hardlock absent since 20\\d\\d-`))
  // On a busy machine, a member may answer too late to be counted.
  const ask = () => tranca(['promote', '--dry-run'], here)
  const dry = await until('the other could take over', async () => {
    const said = await ask()
    return said.code === 0 && said
  })
  t.match(dry.stdout, new RegExp(`${victim} +no hardlock`))
  t.match(dry.stderr, new RegExp(`Could take over now: ${other}\\.`))
  t.equal((await tranca(['promote', victim, '--dry-run'], here)).code, 1)
  const tomorrow = new Date(Date.now() + 86_400_000).toISOString()
  const planned = await tranca(['promote', victim, '--at', tomorrow], here)
  t.match(planned, { code: 0, stderr: /could not lead now \(no hardlock\)/ }, 'told when it is planned')
  t.equal((await tranca(['promote', victim, '--cancel'], here)).code, 0)
  t.equal((await tranca(['promote', 'n9', '--dry-run'], here)).code, 1)
  t.equal((await tranca(['promote'], here)).code, 2)
  const health = await tranca(['health'], here)
  t.match(health, { code: 0, stderr: /Warning of .*hardlock/ }, 'the others are there')

  t.equal((await tranca(['drain', other], here)).code, 0)
  t.match(await tranca(['drain', leader], here), { code: 1, stderr: /other members prove no hardlock/ })
  t.notMatch(
    (await tranca(['history'], here)).stdout,
    new RegExp(`${leader} was drained`),
    'nothing is stored',
  )
  t.equal((await tranca(['undrain', other], here)).code, 0)

  renameSync(`${file}.away`, file)
  await until('it is back', async () => (await members()).every(([, may]) => may))
  t.match(await tranca(['promote', victim], here), { code: 0 })
})

await t.test(
  'a stolen hardlock is struck by the cluster itself, and accepted when it is found',
  async (t) => {
    const { stdout } = await tranca(['hardlock', 'status', '-o', 'json'], here)
    const stolen = (JSON.parse(stdout) as { members: { name: string; serial: string }[] }).members[0]!
    t.match(await tranca(['hardlock', 'strike', 'soft-other'], here), {
      code: 2,
      stderr: /soft-other.*one of/s,
    })
    t.match(await tranca(['hardlock', 'strike', stolen.serial], here), { code: 0, stderr: /Tell the vendor/ })
    await until('it counts no more', async () => {
      const { stdout } = await tranca(['hardlock', 'status'], here)
      return new RegExp(`${stolen.name} .*no: the hardlock was struck`).test(stdout)
    })
    t.equal((await tranca(['hardlock', 'strike', stolen.serial, '--undo'], here)).code, 0)
    await until('all count again', async () => (await members()).every(([, may]) => may))
  },
)

await t.test('a copy of a hardlock does not count, and the alarms tell of it', async () => {
  const [one, other] = ['n1', 'n2'].map((name) => join(directory, 'hardlocks', name, `${name}.hardlock`))
  const own = readFileSync(other!)
  writeFileSync(other!, readFileSync(one!))
  await until('the copy is found', async () => {
    const { stdout } = await tranca(['hardlock', 'status'], here)
    return /n2 .*no: another member shows the same hardlock/.test(stdout)
  })
  await isSaid('doctor', /hardlock soft-n1 of 'n2' is at 'n1', too/)
  writeFileSync(other!, own)
  await until('all count again', async () => (await members()).every(([, may]) => may))
})

await t.test('a key whose hardlock nobody has is installed only if somebody insists', async (t) => {
  const { body } = await trancaJson<{ body: LicenseKey }>(['key', 'show'], here)
  const [device, verifier] = ['12345678', body.hardlock!.family[0]!]
  const { softUntil: _, ...consent } = body.hardlock!
  const key: LicenseKey = {
    ...body,
    serial: body.serial + 1,
    hardlockId: device,
    hardlock: {
      ...consent,
      original: device,
      devices: [{ serial: device, use: 'member', verifiers: [verifier] }],
    },
  }
  const file = join(state, 'foreign.key.json')
  const privateKey = readFileSync(join(directory, 'vendor', 'vendor-private.pem'), 'utf8')
  writeFileSync(file, formatKeyFile(signKey(key, privateKey)))
  const dry = await tranca(['key', 'install', file, '--dry-run'], here)
  t.match(dry, { code: 0, stderr: /no member has a hardlock that this key lists/ })
  t.match(await tranca(['key', 'install', file, '--yes'], here), { code: 1, stderr: /--force/ })
  t.match(await tranca(['hardlock', 'status'], here), { code: 0 }, 'the key before is still there')
})

await t.test('hardlocks of this machine: listed, probed, and written into a configuration', async (t) => {
  const folder = join(state, 'own')
  mkdirSync(folder)
  const [soft, config] = [['--soft', folder], join(state, 'n1.yml')]
  // A machine without the library for USB says that first.
  t.match(await tranca(['hardlock', 'probe', ...soft], here), {
    code: 1,
    stderr: /no hardlock is there.*\. Plug|apt-get install libusb/,
  })
  const used = await tranca(['hardlock', 'probe', '--soft', join(directory, 'hardlocks', 'n1')], here)
  t.match(used, { code: 1, stderr: /The node of this machine uses it/ }, 'nobody stops a node for a look')
  const secret = '0b'.repeat(20)
  const token = { format: 1, serial: 'soft-own', family: secret, device: secret }
  writeFileSync(join(folder, 'own.hardlock'), JSON.stringify(token), { mode: 0o600 })
  t.match(await trancaJson(['hardlock', 'list', ...soft], here), { devices: [{ serial: 'soft-own' }] })
  t.match(await tranca(['hardlock', 'probe', ...soft], here), { code: 0, stderr: /soft-own answers/ })
  t.match(await tranca(['hardlock', 'probe', 'soft-other', ...soft], here), { code: 1 })

  const before = readFileSync(join(directory, 'n1.yml'), 'utf8')
  writeFileSync(config, `# stays\n${before}`)
  const enroll = ['hardlock', 'enroll', ...soft, '--config', config]
  t.match(await tranca(enroll, here), { code: 0, stderr: /soft-own is in .* Restart/ })
  t.match(await tranca(enroll, here), { code: 0, stderr: /has soft-own already/ })
  t.match(readFileSync(config, 'utf8'), /^# stays/)
  t.match(parse(readFileSync(config, 'utf8')), {
    hardlock: { devices: [{ driver: 'soft', serial: 'soft-own', folder: 'own' }] },
  })
  t.equal(loadConfig(config).hardlock.devices.length, 1, 'the one without a serial made place')
})
