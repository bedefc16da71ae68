// Needs: time
import { randomBytes, randomInt } from 'node:crypto'
import t, { type Test } from 'tap'
import { limits } from '../src/limits.ts'
import { hardlockConfiguration } from '../src/yubikey/configuration.ts'
import { crc16 } from '../src/yubikey/crc.ts'
import { yubikeyDriver } from '../src/yubikey/driver.ts'
import { Key } from '../src/yubikey/key.ts'
import { hidBus } from '../src/yubikey/node-hid-bus.ts'
import { programKey } from '../src/yubikey/program.ts'
import { Command, requestReports } from '../src/yubikey/reports.ts'
import { conformance, failsWith, hmac, type Rig } from './kit/conformance.ts'
import { VirtualBus, VirtualKey } from './kit/virtual-key.ts'

function makeKey(): { key: VirtualKey; bus: VirtualBus; secrets: { family: Buffer; device: Buffer } } {
  const key = new VirtualKey(randomInt(1, 2 ** 32 - 1))
  const secrets = { family: randomBytes(20), device: randomBytes(20) }
  const bus = new VirtualBus()
  bus.plug(key)
  return { key, bus, secrets }
}

async function makeRig(_t: Test, trouble: VirtualKey['trouble'] = {}): Promise<Rig> {
  const { key, bus, secrets } = makeKey()
  key.program(1, secrets.device)
  key.program(2, secrets.family)
  key.trouble = trouble
  return {
    driver: yubikeyDriver(bus),
    serial: String(key.serial),
    expected: (challenge, secret) => hmac(secrets[secret], challenge),
    unplug: () => bus.unplug(key),
    replug: () => bus.plug(key),
    hang(hangs) {
      key.trouble = { hangs }
    },
    forbid(forbidden) {
      key.trouble = { forbidden }
    },
    reprogram(has) {
      key.erase()
      if (has.includes('device')) key.program(1, secrets.device)
      if (has.includes('family')) key.program(2, secrets.family)
    },
    // As node-hid fails where libusb is not there.
    withoutLibrary: yubikeyDriver(
      hidBus(() => Promise.reject(new Error('libusb-1.0.so.0: cannot open shared object file'))),
    ),
  }
}

await t.test('conformance', (t) => conformance(t, makeRig))

await t.test('a slow key is only slow', async (t) => {
  const { driver, serial, expected } = await makeRig(t, { slowMs: 300 })
  const hardlock = await driver.open(serial)
  const challenge = randomBytes(32)
  t.same(await hardlock.challenge(challenge, 'family'), expected(challenge, 'family'))
  await hardlock.close()
})

await t.test('a key that works for ever is not asked for ever', async (t) => {
  const { key, bus } = makeKey()
  const transport = await bus.open((await bus.places())[0]!.path)
  key.trouble = { slowMs: Number.POSITIVE_INFINITY }
  await failsWith(t, new Key(transport, 'busy').serial(), 'TIMED_OUT')
})

await t.test('known values of the wire', async (t) => {
  t.equal(crc16(Buffer.from('123456789')), 0x6f91, 'CRC-16/MCRF4XX, which has these parameters')
  const reports = requestReports(Command.serial, new Uint8Array(0))
  t.same(
    reports.map((one) => one[7]),
    [0x80, 0x89],
    'parts of zeros are left out, but for the first and the last',
  )
  t.equal(reports[1]![1], Command.serial)
})

await t.test('what was programmed in another way is refused with its own word', async (t) => {
  const cases: [string, (key: VirtualKey) => void, Parameters<typeof failsWith>[2]][] = [
    [
      '64 bytes only',
      (key) => {
        key.program(1, randomBytes(20))
        key.program(2, randomBytes(20), { short: false })
      },
      'HALF_PROGRAMMED',
    ],
    [
      'wants a finger',
      (key) => {
        key.program(1, randomBytes(20), { touch: true })
        key.program(2, randomBytes(20))
      },
      'TOUCH_NEEDED',
    ],
  ]
  for (const [name, program, code] of cases) {
    await t.test(name, async (t) => {
      const { key, bus } = makeKey()
      program(key)
      await failsWith(t, yubikeyDriver(bus).open(String(key.serial)), code)
      // What was refused is not held.
      await failsWith(t, yubikeyDriver(bus).open(String(key.serial)), code)
    })
  }
})

await t.test('a damaged answer is never taken for an answer', async (t) => {
  const { key, bus, secrets } = makeKey()
  key.program(1, secrets.device)
  key.program(2, secrets.family)
  const hardlock = await yubikeyDriver(bus).open(String(key.serial))
  key.trouble = { garbles: true }
  await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'GARBLED')
  key.trouble = { refuses: true }
  await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'REFUSED')
  key.trouble = {}
  const challenge = randomBytes(32)
  const expected = hmac(secrets.family, challenge)
  t.same(await hardlock.challenge(challenge, 'family'), expected, 'one bad answer spoils no other')
  await hardlock.close()
})

await t.test('a program that stood still blames no key for it', async (t) => {
  const { driver, serial } = await makeRig(t)
  const hardlock = await driver.open(serial)
  const seen = hardlock.present()
  // As a virtual machine that was paused: all timers are due before anything is read.
  const until = performance.now() + limits.presenceMsMax + 100
  while (performance.now() < until);
  await seen
  await hardlock.present()
  await hardlock.close()
})

await t.test('an answer that another program left unread is not taken for ours', async (t) => {
  const { key, bus, secrets } = makeKey()
  key.program(1, secrets.device)
  key.program(2, secrets.family)
  const stray = await bus.open((await bus.places())[0]!.path)
  for (const report of requestReports(Command.serial, new Uint8Array(0))) await stray.write(report)
  t.equal((await new Key(stray, 'stray').status()).version, '5.4.3')
})

await t.test('two keys are told apart, wherever they are plugged in', async (t) => {
  const one = makeKey()
  const other = makeKey()
  for (const { key, secrets } of [one, other]) {
    key.program(1, secrets.device)
    key.program(2, one.secrets.family)
  }
  one.bus.plug(other.key)
  const driver = yubikeyDriver(one.bus)
  t.same(
    (await driver.enumerate()).map(({ serial }) => serial),
    [String(one.key.serial), String(other.key.serial)],
  )
  const challenge = randomBytes(32)
  const answers = []
  for (const { key } of [one, other]) {
    const hardlock = await driver.open(String(key.serial))
    answers.push({
      family: await hardlock.challenge(challenge, 'family'),
      device: await hardlock.challenge(challenge, 'device'),
    })
    await hardlock.close()
  }
  t.same(answers[0]!.family, answers[1]!.family, 'a clone answers alike')
  t.not(answers[0]!.device.toString('hex'), answers[1]!.device.toString('hex'))
})

await t.test('a key is programmed as the vendor does it', async (t) => {
  const { key, bus, secrets } = makeKey()
  const [blank] = await yubikeyDriver(bus).enumerate()
  // It has the factory's credential in slot 1.
  await failsWith(t, yubikeyDriver(bus).open(String(key.serial)), 'NOT_PROGRAMMED')
  await programKey(blank!, secrets, { bus })
  const hardlock = await yubikeyDriver(bus).open(String(key.serial))
  const challenge = randomBytes(32)
  for (const secret of ['family', 'device'] as const) {
    t.same(await hardlock.challenge(challenge, secret), hmac(secrets[secret], challenge), secret)
  }
  await failsWith(t, programKey(blank!, secrets, { bus, overwrite: true }), 'IN_USE')
  await hardlock.close()
  await failsWith(t, programKey(blank!, secrets, { bus }), 'ALREADY_PROGRAMMED')
  await programKey(blank!, { ...secrets, device: randomBytes(20) }, { bus, overwrite: true })
  key.trouble = { refuses: true }
  await failsWith(t, programKey(blank!, secrets, { bus, overwrite: true }), 'REFUSED')
})

await t.test('secrets of another size are refused', async (t) => {
  t.throws(() => hardlockConfiguration(randomBytes(16)), { message: /expected 20/ })
})
