import { spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import {
  formatCloneFile,
  formatCloneRequest,
  makeCloneFile,
  parseCloneFile,
  parseCloneRequest,
} from '../src/tpm/clone-file.ts'
import { tpmDriver, tpmRequest } from '../src/tpm/driver.ts'
import { Tpm } from '../src/tpm/tpm.ts'
import { openTpm } from '../src/tpm/transport.ts'
import { conformance, failsWith, hmac } from './kit/conformance.ts'
import { lackOfTpm, SoftwareTpm } from './kit/software-tpm.ts'

const skip = lackOfTpm() ?? false

async function makeTpm(t: Test): Promise<SoftwareTpm> {
  const tpm = new SoftwareTpm()
  await tpm.start()
  t.teardown(() => tpm.destroy())
  return tpm
}

async function makeFolder(t: Test): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'tranca-clone-'))
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  return folder
}

/** As it goes: the member's request travels as text, the vendor's answer too. */
async function makeClone(t: Test, tpm: SoftwareTpm, secrets: { family: Buffer; device: Buffer }) {
  const request = parseCloneRequest(formatCloneRequest(await tpmRequest(tpm.socket)), 'request')
  const cloneFile = join(await makeFolder(t), 'n1.clone')
  await writeFile(cloneFile, formatCloneFile(makeCloneFile(request, secrets)))
  return { serial: request.serial, cloneFile }
}

const makeSecrets = () => ({ family: randomBytes(20), device: randomBytes(20) })

await t.test('conformance', { skip }, (t) =>
  conformance(t, async (t) => {
    const tpm = await makeTpm(t)
    const secrets = makeSecrets()
    const { serial, cloneFile } = await makeClone(t, tpm, secrets)
    const whole = await readFile(cloneFile, 'utf8')
    return {
      driver: tpmDriver({ path: tpm.socket, cloneFile }),
      serial,
      expected: (challenge, secret) => hmac(secrets[secret], challenge),
      unplug: () => tpm.stop(),
      replug: () => tpm.start(),
      hang: (hangs) => tpm.hang(hangs),
      forbid: (forbidden) => tpm.forbid(forbidden),
      async reprogram(has) {
        if (has.length === 0) return rm(cloneFile)
        const { family, device, ...rest } = JSON.parse(whole)
        const secrets = {
          ...(has.includes('family') && { family }),
          ...(has.includes('device') && { device }),
        }
        await writeFile(cloneFile, JSON.stringify({ ...rest, ...secrets }))
      },
    }
  }),
)

await t.test(
  'two TPMs of one family answer alike; the file of one is of no use to the other',
  { skip },
  async (t) => {
    const [one, other] = [await makeTpm(t), await makeTpm(t)]
    const secrets = makeSecrets()
    const own = await makeClone(t, one, secrets)
    const theirs = await makeClone(t, other, { ...secrets, device: randomBytes(20) })
    t.not(own.serial, theirs.serial)
    const challenge = randomBytes(32)
    const answers = []
    for (const [tpm, { serial, cloneFile }] of [
      [one, own],
      [other, theirs],
    ] as const) {
      const hardlock = await tpmDriver({ path: tpm.socket, cloneFile }).open(serial)
      answers.push(await hardlock.challenge(challenge, 'family'))
      await hardlock.close()
    }
    t.same(answers[0], answers[1])

    const stolen = tpmDriver({ path: other.socket, cloneFile: own.cloneFile })
    await failsWith(t, stolen.open(theirs.serial), 'WRONG_DEVICE')
    // Also when the name on the file was changed.
    const renamed = parseCloneFile(
      formatCloneFile(makeCloneFile(await tpmRequest(one.socket), secrets)),
      'file',
    )
    const forged = join(await makeFolder(t), 'forged.clone')
    await writeFile(forged, formatCloneFile({ ...renamed, serial: theirs.serial }))
    await failsWith(
      t,
      tpmDriver({ path: other.socket, cloneFile: forged }).open(theirs.serial),
      'WRONG_DEVICE',
    )
  },
)

await t.test('opened often, it leaves nothing behind in the TPM', { skip }, async (t) => {
  const tpm = await makeTpm(t)
  const { serial, cloneFile } = await makeClone(t, tpm, makeSecrets())
  const driver = tpmDriver({ path: tpm.socket, cloneFile })
  // There is room for three keys in it.
  for (let round = 0; round < 5; round++) {
    const hardlock = await driver.open(serial)
    await hardlock.challenge(randomBytes(32), 'family')
    await hardlock.close()
    await failsWith(t, driver.open('tpm-other'), 'NOT_FOUND')
  }
})

await t.test('a program that died in the middle leaves no key behind that counts', { skip }, async (t) => {
  const tpm = await makeTpm(t)
  const { serial, cloneFile } = await makeClone(t, tpm, makeSecrets())
  for (let made = 0; made < 3; made++) {
    const dying = await openTpm(tpm.socket)
    await new Tpm(dying, 'dying').storageKey()
    await dying.close()
  }
  t.equal((await tpmRequest(tpm.socket)).serial, serial)
  await (await tpmDriver({ path: tpm.socket, cloneFile }).open(serial)).close()
})

await t.test('power cuts do not lock it', { skip }, async (t) => {
  const tpm = await makeTpm(t)
  const secrets = makeSecrets()
  const { serial, cloneFile } = await makeClone(t, tpm, secrets)
  // swtpm locks after three wrong passwords.
  for (let cuts = 0; cuts < 6; cuts++) {
    const hardlock = await tpmDriver({ path: tpm.socket, cloneFile }).open(serial)
    const challenge = randomBytes(32)
    const answer = Buffer.from(await hardlock.challenge(challenge, 'family'))
    t.ok(answer.equals(hmac(secrets.family, challenge)), `after ${cuts} cuts`)
    await hardlock.close()
    await tpm.stop()
    await tpm.start()
  }
})

await t.test('without a clone file it is not programmed', { skip }, async (t) => {
  const tpm = await makeTpm(t)
  const { serial } = await tpmRequest(tpm.socket)
  const driver = tpmDriver({ path: tpm.socket, cloneFile: join(await makeFolder(t), 'none') })
  t.match(await driver.enumerate(), [{ serial }], 'it is shown all the same')
  await failsWith(t, driver.open(serial), 'NOT_PROGRAMMED')
})

await t.test('no TPM there', async (t) => {
  const driver = tpmDriver({ path: join(await makeFolder(t), 'none.sock'), cloneFile: 'none' })
  t.same(await driver.enumerate(), [])
  await failsWith(t, driver.open('tpm-any'), 'NOT_FOUND')
  await failsWith(t, tpmRequest('/dev/tranca-no-tpm'), 'NOT_FOUND')
})

const lacksTools = spawnSync('tpm2', ['--version']).error !== undefined
await t.test(
  'another program finds the same key in the TPM',
  { skip: skip || (lacksTools && 'tpm2-tools is not installed: scripts/system-packages.sh') },
  async (t) => {
    const tpm = await makeTpm(t)
    const { storageKey } = await tpmRequest(tpm.socket)
    const folder = await makeFolder(t)
    const run = (...args: string[]) =>
      spawnSync('tpm2', args, {
        env: { ...process.env, TPM2TOOLS_TCTI: `swtpm:path=${tpm.socket}` },
        encoding: 'utf8',
      })
    const attributes = 'fixedtpm|fixedparent|sensitivedataorigin|userwithauth|noda|restricted|decrypt'
    const made = run(
      ...['createprimary', '-C', 'o', '-G', 'ecc256:aes128cfb', '-g', 'sha256', '-a', attributes],
      ...['-c', join(folder, 'key.ctx'), '-o', join(folder, 'key.pub')],
    )
    t.equal(made.status, 0, made.stderr)
    // Its own size in two bytes comes first.
    t.same((await readFile(join(folder, 'key.pub'))).subarray(2), storageKey)
  },
)

await t.test('damaged files are refused by their field', async (t) => {
  const cases: [string, RegExp][] = [
    ['', /expected JSON/],
    ['[]', /expected an object/],
    ['{"format":2}', /'format'/],
    ['{"format":1,"serial":"x","storageKey":"AAAA"}', /'storageKey'/],
    ['{"format":1,"serial":"x","storageKey":"%%%"}', /'storageKey'/],
  ]
  for (const [text, message] of cases) {
    t.throws(() => parseCloneRequest(text, 'f'), { code: 'FILE_DAMAGED', message })
  }
  t.throws(() => parseCloneFile('{"format":1}', 'f'), { code: 'FILE_DAMAGED', message: /'serial'/ })
  t.throws(() => parseCloneFile('{"format":1,"serial":"x","family":[],"device":{}}', 'f'), {
    code: 'FILE_DAMAGED',
    message: /'family'/,
  })
})
