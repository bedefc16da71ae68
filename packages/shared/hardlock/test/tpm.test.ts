// Needs: root, tpm
import { spawnSync } from 'node:child_process'
import { createHmac, randomBytes } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import {
  formatCloneFile,
  formatCloneRequest,
  formatClusterRequest,
  makeCloneFile,
  packClone,
  parseCloneFile,
  parseCloneRequest,
  parseClusterRequest,
} from '../src/tpm/clone-file.ts'
import { CloneError, openTpmHardlock, tpmDriver, tpmRequest } from '../src/tpm/driver.ts'
import { causeOf } from '../src/tpm/response-codes.ts'
import { Tpm } from '../src/tpm/tpm.ts'
import { openTpm } from '../src/tpm/transport.ts'
import { wrapSecret } from '../src/tpm/wrap.ts'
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

await t.test('a TPM without SHA-1 answers by SHA-256', { skip }, async (t) => {
  const path = await (await makeTpm(t)).withoutSha1()
  const [request, secrets, challenge] = [await tpmRequest(path), makeSecrets(), randomBytes(32)]
  const open = (hash?: 'sha256') =>
    openTpmHardlock({ path, licensedClone: () => packClone(makeCloneFile(request, secrets, hash)) })
  await t.rejects(open(), { code: 'UNSUPPORTED', advice: /--sha256/ })
  const hardlock = await open('sha256')
  await hardlock.present()
  for (const secret of ['family', 'device'] as const)
    t.strictSame(
      await hardlock.challenge(challenge, secret),
      createHmac('sha256', secrets[secret]).update(challenge).digest(),
    )
  await hardlock.close()
})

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

await t.test(
  'a clone file without noDA works until the TPM locks; the clone of a license key heals it',
  { skip },
  async (t) => {
    const tpm = await makeTpm(t)
    const secrets = makeSecrets()
    const request = await tpmRequest(tpm.socket)
    const wrap = (secret: Buffer) => wrapSecret(request.storageKey, secret, 0x0004_0040)
    const cloneFile = join(await makeFolder(t), 'n1.clone')
    const earlier = {
      serial: request.serial,
      secrets: { family: wrap(secrets.family), device: wrap(secrets.device) },
    }
    await writeFile(cloneFile, formatCloneFile(earlier))
    let licensed: string | undefined
    const open = () => openTpmHardlock({ path: tpm.socket, cloneFile, licensedClone: () => licensed })
    const challenge = randomBytes(32)
    for (let cuts = 0; cuts < 3; cuts++) {
      const hardlock = await open()
      t.equal(hardlock.tpm?.isCloneOutdated, true)
      t.strictSame(await hardlock.challenge(challenge, 'family'), hmac(secrets.family, challenge))
      await hardlock.close()
      await tpm.stop()
      await tpm.start()
    }
    const locked: unknown = await open().catch((error: unknown) => error)
    if (!(locked instanceof CloneError)) throw new Error(`not locked: ${locked}`)
    t.equal(locked.code, 'TPM_LOCKED')
    t.strictSame(locked.request, request, 'a new clone can be asked for')

    licensed = packClone(makeCloneFile(request, secrets))
    const hardlock = await open()
    t.strictSame([hardlock.tpm?.isCloneOutdated, hardlock.tpm?.hasNewClone()], [false, false])
    t.strictSame(await hardlock.challenge(challenge, 'device'), hmac(secrets.device, challenge))
    licensed = packClone(makeCloneFile(request, secrets))
    t.equal(hardlock.tpm?.hasNewClone(), true)
    await hardlock.close()
  },
)

await t.test(
  'a replaced TPM counts by the license key, whatever serial and file are configured',
  { skip },
  async (t) => {
    const tpm = await makeTpm(t)
    const configured = { path: tpm.socket, ...(await makeClone(t, tpm, makeSecrets())) }
    await tpm.replace()
    const request = await tpmRequest(tpm.socket)
    await t.rejects(openTpmHardlock(configured), { code: 'NOT_FOUND', request: { serial: request.serial } })
    await failsWith(t, openTpmHardlock({ path: tpm.socket }), 'NO_CLONE')
    const licensed = packClone(makeCloneFile(request, makeSecrets()))
    await failsWith(
      t,
      openTpmHardlock({ ...configured, licensedClone: () => licensed.slice(0, 99) }),
      'FILE_DAMAGED',
    )
    const hardlock = await openTpmHardlock({ ...configured, licensedClone: () => licensed })
    t.equal(hardlock.device.serial, request.serial)
    await hardlock.close()
  },
)

await t.test('a clone whose seed is no point is damaged, not made for another TPM', { skip }, async (t) => {
  const tpm = await makeTpm(t)
  const clone = makeCloneFile(await tpmRequest(tpm.socket), makeSecrets())
  clone.secrets.family.seed[10]! ^= 1
  await failsWith(
    t,
    openTpmHardlock({ path: tpm.socket, licensedClone: () => packClone(clone) }),
    'FILE_DAMAGED',
  )
})

await t.test('refusals are told apart by their cause', async (t) => {
  const [owner, clone, other] = [
    { asOwner: true, ofClone: false },
    { asOwner: false, ofClone: true },
    { asOwner: false, ofClone: false },
  ] as const
  const cases = [
    [0x9a2, owner, 'OWNER_PASSWORD'],
    [0x9a2, other, 'REFUSED'],
    [0x2e6, owner, 'UNSUPPORTED'],
    [0x185, owner, 'REFUSED'],
    [0x3df, clone, 'WRONG_DEVICE'],
    [0x2c3, clone, 'UNSUPPORTED'],
    [0x143, clone, 'UNSUPPORTED'],
    [0x101, clone, 'REFUSED'],
    [0x921, other, 'TPM_LOCKED'],
    [0x8028_0400, clone, 'BLOCKED'],
  ] as const
  for (const [result, command, cause] of cases) t.equal(causeOf(result, command), cause, result.toString(16))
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

await t.test(
  "a TPM with an owner password says so, and works with the password's file",
  { skip: skip || (lacksTools && 'tpm2-tools is not installed: scripts/system-packages.sh') },
  async (t) => {
    const tpm = await makeTpm(t)
    const { serial, cloneFile } = await makeClone(t, tpm, makeSecrets())
    const env = { ...process.env, TPM2TOOLS_TCTI: `swtpm:path=${tpm.socket}` }
    t.equal(spawnSync('tpm2', ['changeauth', '-c', 'o', 'segrêdo 1'], { env }).status, 0)
    await failsWith(t, tpmRequest(tpm.socket), 'OWNER_PASSWORD')
    const ownerPasswordFile = join(await makeFolder(t), 'password')
    const driver = tpmDriver({ path: tpm.socket, cloneFile, ownerPasswordFile })
    await failsWith(t, driver.open(serial), 'OWNER_PASSWORD')
    for (const wrong of ['', 'other', 'segrêdo 1 ', 'x'.repeat(65), 'hex:00ff']) {
      await writeFile(ownerPasswordFile, wrong)
      await failsWith(t, driver.open(serial), 'OWNER_PASSWORD')
    }
    const hex = Buffer.from('segrêdo 1').toString('hex')
    for (const right of ['segrêdo 1', 'segrêdo 1\n', '\ufeffsegrêdo 1\r\n', `hex:${hex}\n`]) {
      await writeFile(ownerPasswordFile, right)
      const hardlock = await driver.open(serial)
      t.equal(hardlock.device.serial, serial, JSON.stringify(right))
      await hardlock.close()
    }
  },
)

await t.test("a cluster's request is read as it was written, and refused by its field", async (t) => {
  const single = await readFile(
    new URL('../../testdata/releases/9e11c363/n1.request', import.meta.url),
    'utf8',
  )
  const tpm = { ...parseCloneRequest(single, 'f'), member: 'n1' }
  t.strictSame(parseClusterRequest(single, 'f'), { tpms: [{ ...tpm, member: '' }] })
  const text = formatClusterRequest({ installationId: 'acme', tpms: [tpm] })
  t.strictSame(parseClusterRequest(text, 'f'), { installationId: 'acme', tpms: [tpm] })
  t.throws(() => parseCloneRequest(text, 'f'), { message: /hardlock answer/ })
  const good = JSON.parse(text)
  const [one] = good.tpms
  const cases: [object, RegExp][] = [
    [{ tpms: [] }, /'tpms': expected a list/],
    [{ tpms: [null] }, /'tpms': expected a list/],
    [{ tpms: [one, one] }, /each TPM once/],
    [{ tpms: [{ ...one, member: '\u001b[2J' }] }, /tpms\[0\]: field 'member'/],
    [{ tpms: [{ ...one, serial: 'tpm-1' }] }, /tpms\[0\]: field 'serial'/],
    [{ installationId: 7 }, /'installationId'/],
  ]
  for (const [change, message] of cases) {
    t.throws(() => parseClusterRequest(JSON.stringify({ ...good, ...change }), 'f'), {
      code: 'FILE_DAMAGED',
      message,
    })
  }
})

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
