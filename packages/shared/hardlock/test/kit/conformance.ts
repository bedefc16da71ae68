import { createHmac, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Test } from 'tap'
import { HardlockError, type HardlockErrorCode } from '../../src/errors.ts'
import type { Driver, Hardlock, Secret } from '../../src/hardlock.ts'

const POLL_MS = 20

/** One device that a driver can be tried on. */
export interface Rig {
  readonly driver: Driver
  readonly serial: string
  /** What the device must answer, by a computation that knows nothing of the driver. */
  expected(challenge: Buffer, secret: Secret): Buffer
  /** Takes the device away, and brings it back. */
  unplug(): Promise<void> | void
  replug(): Promise<void> | void
  /** From now on nothing is answered, or everything again. Absent: this kind of device cannot hang. */
  hang?(hangs: boolean): void
  /** From now on this process may not use the device, or may again. */
  forbid(forbidden: boolean): Promise<void> | void
  /** Leaves these secrets on the device and no other. */
  reprogram(has: readonly Secret[]): Promise<void> | void
  /** The same driver on a system that lacks what it needs. Absent: it needs nothing. */
  readonly withoutLibrary?: Driver
}

/** What every driver must do. */
export async function conformance(t: Test, makeRig: (t: Test) => Promise<Rig>): Promise<void> {
  await t.test('shows the device, with the serial by which it is opened', async (t) => {
    const { driver, serial } = await makeRig(t)
    const found = await driver.enumerate()
    t.match(found, [{ driver: driver.name, serial, model: /./, place: /./ }])
    const hardlock = await driver.open(serial)
    t.equal(hardlock.device.serial, serial)
    await hardlock.close()
  })

  await t.test('answers both secrets, each as the vendor would compute it', async (t) => {
    const { driver, serial, expected } = await makeRig(t)
    const hardlock = await driver.open(serial)
    // A challenge may end with any byte, also with those that a device could take for padding.
    for (const end of [0, 1, 2, 0xff]) {
      const challenge = randomBytes(32)
      challenge[31] = end
      for (const secret of ['family', 'device'] as const) {
        t.same(await hardlock.challenge(challenge, secret), expected(challenge, secret), `${secret}, ${end}`)
      }
    }
    t.same(
      await hardlock.challenge(Buffer.alloc(32), 'family'),
      expected(Buffer.alloc(32), 'family'),
      'zeros',
    )
    await hardlock.close()
  })

  await t.test('answers many who ask at once, each with the right answer', async (t) => {
    const { driver, serial, expected } = await makeRig(t)
    const hardlock = await driver.open(serial)
    const challenges = Array.from({ length: 12 }, () => randomBytes(32))
    const answers = await Promise.all(
      challenges.map((one, at) => hardlock.challenge(one, at % 2 === 0 ? 'family' : 'device')),
    )
    t.same(
      answers,
      challenges.map((one, at) => expected(one, at % 2 === 0 ? 'family' : 'device')),
    )
    await hardlock.close()
  })

  await t.test('refuses challenges of another length without asking the device', async (t) => {
    const { driver, serial } = await makeRig(t)
    const hardlock = await driver.open(serial)
    for (const size of [0, 31, 33, 64]) {
      t.throws(() => hardlock.challenge(randomBytes(size), 'family'), { message: /expected 32/ })
    }
    await hardlock.present()
    await hardlock.close()
  })

  await t.test('knows no other serial', async (t) => {
    const { driver } = await makeRig(t)
    await failsWith(t, driver.open('soft-nobody'), 'NOT_FOUND')
  })

  await t.test('notices that the device is taken away, and works again when it is back', async (t) => {
    const { driver, serial, expected, unplug, replug } = await makeRig(t)
    const hardlock = await driver.open(serial)
    await hardlock.present()
    await unplug()
    await failsWith(t, hardlock.present(), 'LOST')
    await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'LOST')
    await hardlock.close()
    t.same(await driver.enumerate(), [])
    await failsWith(t, driver.open(serial), 'NOT_FOUND')
    await replug()
    const again = await driver.open(serial)
    const challenge = randomBytes(32)
    t.same(await again.challenge(challenge, 'device'), expected(challenge, 'device'))
    await again.close()
  })

  const lacksNames = process.platform !== 'linux' && 'only Linux has names that the kernel takes back'
  await t.test('one program at a time has it open; others see it', { skip: lacksNames }, async (t) => {
    const { driver, serial } = await makeRig(t)
    const first = await driver.open(serial)
    await failsWith(t, driver.open(serial), 'IN_USE')
    t.match(await driver.enumerate(), [{ serial }], 'without a question to the device')
    const answer = first.challenge(randomBytes(32), 'family')
    await failsWith(t, driver.open(serial), 'IN_USE')
    t.equal((await answer).length, 20, 'whoever has it notices nothing')
    await first.close()
    await (await driver.open(serial)).close()
  })

  await t.test('without the right to use the device', async (t) => {
    const { driver, serial, forbid } = await makeRig(t)
    await forbid(true)
    try {
      await failsWith(t, driver.enumerate(), 'NO_PERMISSION')
      await failsWith(t, driver.open(serial), 'NO_PERMISSION')
    } finally {
      await forbid(false)
    }
    await (await driver.open(serial)).close()
  })

  await t.test('without a library of the system', async (t) => {
    const { withoutLibrary, serial } = await makeRig(t)
    if (!withoutLibrary) return t.pass('it needs none')
    await failsWith(t, withoutLibrary.enumerate(), 'NO_LIBRARY')
    await failsWith(t, withoutLibrary.open(serial), 'NO_LIBRARY')
  })

  await t.test('a device without its secrets, or with one of them', async (t) => {
    const { driver, serial, reprogram } = await makeRig(t)
    const cases = [
      [[], 'NOT_PROGRAMMED'],
      [['family'], 'HALF_PROGRAMMED'],
      [['device'], 'HALF_PROGRAMMED'],
    ] as const
    for (const [has, code] of cases) {
      await reprogram(has)
      await failsWith(t, driver.open(serial), code)
      // What was refused is not held.
      await failsWith(t, driver.open(serial), code)
    }
    await reprogram(['family', 'device'])
    await (await driver.open(serial)).close()
  })

  await t.test('a device of another family is told by its answers', async (t) => {
    const [ours, theirs] = [await makeRig(t), await makeRig(t)]
    const challenge = randomBytes(32)
    const right = ours.expected(challenge, 'family')
    for (const [rig, fits] of [
      [ours, true],
      [theirs, false],
    ] as const) {
      const hardlock = await rig.driver.open(rig.serial)
      t.equal(right.equals(await hardlock.challenge(challenge, 'family')), fits)
      await hardlock.close()
    }
  })

  await t.test('a device that hangs is given up in time, and is not asked again', async (t) => {
    const { driver, serial, hang } = await makeRig(t)
    if (!hang) return t.pass('it cannot hang')
    const hardlock = await driver.open(serial)
    hang(true)
    await failsWith(t, hardlock.present(), 'TIMED_OUT')
    hang(false)
    // Its late answer would be taken for the next one's.
    await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'TIMED_OUT')
    await hardlock.close()
    const again = await openWhenFree(driver, serial)
    t.equal((await again.challenge(randomBytes(32), 'family')).length, 20, 'opened anew, it works again')
    await again.close()
  })

  await t.test('closed while it hangs, it works again as soon as it answers', async (t) => {
    const { driver, serial, expected, hang } = await makeRig(t)
    if (!hang) return t.pass('it cannot hang')
    const hardlock = await driver.open(serial)
    hang(true)
    const seen = failsWith(t, hardlock.present(), 'TIMED_OUT')
    await hardlock.close()
    hang(false)
    await seen
    const again = await openWhenFree(driver, serial)
    const challenge = randomBytes(32)
    t.same(await again.challenge(challenge, 'family'), expected(challenge, 'family'))
    await again.close()
  })

  await t.test('can be closed twice, and answers nothing afterwards', async (t) => {
    const { driver, serial } = await makeRig(t)
    const hardlock = await driver.open(serial)
    const answer = hardlock.challenge(randomBytes(32), 'family')
    await Promise.all([hardlock.close(), hardlock.close()])
    t.ok((await answer).length >= 20, 'what was asked before is answered')
    await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'CLOSED')
    await failsWith(t, hardlock.present(), 'CLOSED')
    const again = await driver.open(serial)
    await again.close()
  })

  await t.test('listens nowhere', { skip: process.platform !== 'linux' && 'read from /proc' }, async (t) => {
    const { driver, serial } = await makeRig(t)
    const before = listeners()
    const hardlock = await driver.open(serial)
    await hardlock.challenge(randomBytes(32), 'family')
    t.same(listeners(), before)
    await hardlock.close()
  })
}

/** A hardlock that was closed while it hung is held until its late answer has come; who needs it tries again, as members do. */
async function openWhenFree(driver: Driver, serial: string): Promise<Hardlock> {
  for (;;) {
    try {
      return await driver.open(serial)
    } catch (error) {
      if (!(error instanceof HardlockError) || error.code !== 'IN_USE') throw error
      await pause(POLL_MS)
    }
  }
}

/** By the vendor's own computation. */
export function hmac(secret: Buffer, challenge: Buffer): Buffer {
  return createHmac('sha1', secret).update(challenge).digest()
}

export async function failsWith(t: Test, work: Promise<unknown>, code: HardlockErrorCode): Promise<void> {
  const error = await work.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (!(error instanceof HardlockError)) return void t.fail(`expected ${code}`, { error })
  t.equal(error.code, code, error.message)
  t.ok(error.advice.length > 20, 'it says what can be done')
}

/** Where this process can be reached: ports, and sockets in the file system. */
function listeners(): string[] {
  const own = new Set(
    readdirSync('/proc/self/fd').map((fd) => {
      try {
        return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/self/fd/${fd}`))?.[1]
      } catch {
        return undefined
      }
    }),
  )
  const rows = (table: string) =>
    readFileSync(`/proc/self/net/${table}`, 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
  const ports = ['tcp', 'tcp6', 'udp', 'udp6'].flatMap((table) =>
    rows(table)
      .filter((fields) => (table.startsWith('udp') || fields[3] === '0A') && own.has(fields[9]))
      .map((fields) => `${table} ${fields[1]}`),
  )
  const files = rows('unix')
    .filter((fields) => own.has(fields[6]) && fields[7]?.startsWith('/'))
    .map((fields) => fields[7]!)
  return [...ports, ...files]
}
