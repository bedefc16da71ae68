/**
 * What the drivers do on a real kernel: keys on its HID layer (uhid-keys.ts), and a TPM by its device file. Runs in the
 * virtual machine that machine.ts makes. Says `ok` or `not ok` for each check.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import {
  expectedAnswer,
  formatCloneFile,
  type Hardlock,
  HardlockError,
  type HardlockErrorCode,
  isAnswer,
  makeCloneFile,
  makeVerifier,
  programKey,
  tpmDriver,
  tpmRequest,
  yubikeyDriver,
} from '../../src/index.ts'
import { plug, runChecks, type Secrets } from './guest-kit.ts'

const run = promisify(execFile)

const makeSecrets = (family: Buffer = randomBytes(20)): Secrets => ({ family, device: randomBytes(20) })
const driver = yubikeyDriver()

const serials = async () => (await driver.enumerate()).map((one) => one.serial).sort()

async function failsWith(work: Promise<unknown>, code: HardlockErrorCode): Promise<void> {
  await assert.rejects(work, (error) => error instanceof HardlockError && error.code === code)
}

async function answers(hardlock: Hardlock, secrets: Secrets): Promise<void> {
  for (const secret of ['family', 'device'] as const) {
    const challenge = randomBytes(32)
    assert.deepEqual(await hardlock.challenge(challenge, secret), expectedAnswer(secrets[secret], challenge))
  }
}

await runChecks({
  async 'a key is found, opened and answers'() {
    assert.deepEqual(await serials(), [])
    const secrets = makeSecrets()
    const unplug = await plug(1001, secrets)
    assert.deepEqual(await serials(), ['1001'])
    const hardlock = await driver.open('1001')
    await answers(hardlock, secrets)
    await hardlock.close()
    await unplug()
  },

  async 'a clone is told from a foreign key'() {
    const ours = makeSecrets()
    const challenge = randomBytes(32)
    const verifier = makeVerifier(challenge, expectedAnswer(ours.family, challenge))
    const plugs = [
      await plug(1001, ours),
      await plug(1002, makeSecrets(ours.family)),
      await plug(6666, makeSecrets()),
    ]
    assert.deepEqual(await serials(), ['1001', '1002', '6666'])
    for (const [serial, fits] of [
      ['1001', true],
      ['1002', true],
      ['6666', false],
    ] as const) {
      const hardlock = await driver.open(serial)
      assert.equal(isAnswer(verifier, await hardlock.challenge(challenge, 'family')), fits, serial)
      await hardlock.close()
    }
    for (const unplug of plugs) await unplug()
  },

  async 'an unplug is noticed, and after a re-plug the key is found again'() {
    const secrets = makeSecrets()
    const unplug = await plug(1001, secrets)
    const hardlock = await driver.open('1001')
    await hardlock.present()
    await unplug()
    await failsWith(hardlock.present(), 'LOST')
    await hardlock.close()
    await failsWith(driver.open('1001'), 'NOT_FOUND')
    // Another takes its old place.
    const unplugOther = await plug(1002, makeSecrets())
    const unplugAgain = await plug(1001, secrets)
    const again = await driver.open('1001')
    await answers(again, secrets)
    await again.close()
    await unplugAgain()
    await unplugOther()
  },

  async 'two keys that show one serial are both listed'() {
    const plugs = [await plug(1001, makeSecrets()), await plug(1001, makeSecrets())]
    assert.deepEqual(await serials(), ['1001', '1001'])
    for (const unplug of plugs) await unplug()
  },

  async 'a blank key is programmed as the vendor does it'() {
    const unplug = await plug(1003)
    await failsWith(driver.open('1003'), 'NOT_PROGRAMMED')
    const secrets = makeSecrets()
    const [blank] = await driver.enumerate()
    await programKey(blank!, secrets)
    await failsWith(programKey(blank!, secrets), 'ALREADY_PROGRAMMED')
    const hardlock = await driver.open('1003')
    await answers(hardlock, secrets)
    await hardlock.close()
    await unplug()
  },

  async "Yubico's own program gets the same answers, and what it programs is a hardlock"() {
    const secrets = makeSecrets()
    const unplug = await plug(1004, secrets)
    const ykman = async (...args: string[]) => (await run('ykman', args)).stdout.trim()
    assert.match(await ykman('list', '--serials'), /^1004$/m)
    const challenge = randomBytes(32)
    assert.equal(
      await ykman('otp', 'calculate', '2', challenge.toString('hex')),
      expectedAnswer(secrets.family, challenge).toString('hex'),
    )
    const other = randomBytes(20)
    await ykman('otp', 'chalresp', '--force', '2', other.toString('hex'))
    const hardlock = await driver.open('1004')
    await answers(hardlock, { ...secrets, family: other })
    await hardlock.close()
    await unplug()
  },

  async "a TPM by the kernel's device file"() {
    const path = '/dev/tpmrm0'
    const request = await tpmRequest(path)
    const secrets = makeSecrets()
    const cloneFile = '/tmp/n1.clone'
    await writeFile(cloneFile, formatCloneFile(makeCloneFile(request, secrets)))
    const tpm = tpmDriver({ path, cloneFile })
    const hardlock = await tpm.open(request.serial)
    await answers(hardlock, secrets)
    await hardlock.present()
    // The kernel serves several: a request for another clone disturbs nobody.
    assert.equal((await tpmRequest(path)).serial, request.serial)
    await answers(hardlock, secrets)
    await hardlock.close()
  },
})
