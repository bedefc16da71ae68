// Needs: time
// A hardlock in the configuration of a member: the file must stay one that the node can read, whatever happens.
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { parse } from 'yaml'
import { isSame, withDevice } from '../src/machine/written-devices.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

const head = `# of the company
cluster: erp
id: 1 # this machine
data: data
members: [{ id: 1, name: n1, peer: '127.0.0.1:2', client: '127.0.0.1:1' }]
`

t.test('the device is added, and a file that the node cannot read stays as it is', async (t) => {
  const secret = '0b'.repeat(20)
  const token = JSON.stringify({ format: 1, serial: 'soft-own', family: secret, device: secret })
  const dir = t.testdir({ own: {}, 'n1.yml': head })
  writeFileSync(join(dir, 'own', 'own.hardlock'), token, { mode: 0o600 })
  const config = join(dir, 'n1.yml')
  const enroll = async () => {
    const io = memoryIo()
    const code = await run(['hardlock', 'enroll', '--soft', join(dir, 'own'), '-c', config], io)
    return { code, err: io.err() }
  }
  const before = openSync(config, 'r')
  t.match(await enroll(), { code: 0 })
  // A disk that is full, or a power cut, must not leave half of a file: it is a new one, under the old name.
  // On Windows it is overwritten, so that it keeps its access list.
  if (process.platform !== 'win32') t.equal(readFileSync(before, 'utf8'), head)
  closeSync(before)
  const after = readFileSync(config, 'utf8')
  t.match(after, /^# of the company$/m)
  t.match(parse(after), { hardlock: { devices: [{ driver: 'soft', serial: 'soft-own', folder: 'own' }] } })

  const slips: [text: string, complaint: RegExp][] = [
    ['cluster: [erp\nid: 1', /n1\.yml:\d/],
    ['', /n1\.yml/],
    [`${head}hardlock: soft\n`, /hardlock: .*expected a group of/],
    [`${head}hardlock: { devices: soft }\n`, /hardlock\.devices/],
    [`${head}hardlock: { devices: [{ driver: dongle }] }\n`, /hardlock\.devices\.0/],
  ]
  for (const [text, complaint] of slips) {
    writeFileSync(config, text)
    const { code, err } = await enroll()
    t.equal(code, 2, err)
    t.match(err, complaint)
    t.equal(readFileSync(config, 'utf8'), text)
  }
})

t.test('a new device takes the place of the one that is gone, so the order of use stays', (t) => {
  const tpm = { driver: 'tpm', serial: 'tpm-1', cloneFile: 'a' }
  const [old, fresh, any] = [
    { driver: 'yubikey-hmac', serial: '1' },
    { driver: 'yubikey-hmac', serial: '2' },
    { driver: 'yubikey-hmac' },
  ]
  const own = { driver: 'soft', serial: 'b', folder: 'b' }
  const cases = [
    { before: [], present: ['2'], devices: [fresh], gone: [] },
    { before: [old, tpm], present: ['2'], devices: [fresh, tpm], gone: ['1'] },
    { before: [old, tpm], present: ['1', '2'], devices: [old, tpm, fresh], gone: [] },
    { before: [tpm, any], present: ['2'], devices: [tpm, fresh], gone: [] },
    { before: [own, tpm], present: ['2'], devices: [own, tpm, fresh], gone: [] },
  ]
  for (const { before, present, ...expected } of cases) t.same(withDevice(before, fresh, present), expected)
  const other = { driver: 'soft', serial: 'c', folder: 'c' }
  t.same(withDevice([own], other, ['c']).devices, [own, other], 'another folder was not looked at')
  const renewed = { driver: 'tpm', serial: 'tpm-2', path: '/dev/tpmrm0', cloneFile: 'b' }
  t.same(withDevice([tpm], renewed, ['tpm-2']), { devices: [renewed], gone: ['tpm-1'] })
  t.end()
})

t.test("a TPM without a clone file is written once, and an owner's password joins what is there", (t) => {
  const [bare, dongle] = [{ driver: 'tpm' }, { driver: 'yubikey-hmac' }]
  const withFile = { driver: 'tpm', serial: 'tpm-1', path: '/dev/tpmrm0', cloneFile: 'a' }
  const password = { ownerPasswordFile: 'owner' }
  t.strictSame(withDevice([dongle], bare, []), { devices: [dongle, bare], gone: [] })
  t.strictSame(
    [bare, withFile, { ...bare, ...password }, dongle].map((each) => isSame(each, bare)),
    [true, true, true, false],
  )
  t.equal(isSame(withFile, { ...bare, ...password }), false)
  for (const entry of [bare, withFile]) {
    const devices = [{ ...withFile, ...password }, dongle]
    t.strictSame(withDevice([withFile, dongle], { ...entry, ...password }, ['tpm-1']), { devices, gone: [] })
  }
  t.end()
})
