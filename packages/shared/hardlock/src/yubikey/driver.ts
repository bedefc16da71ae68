import { randomBytes, randomInt } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { checkChallenge } from '../challenge.ts'
import { within } from '../deadline.ts'
import { HardlockError } from '../errors.ts'
import { type Hold, heldSerial, holdDevice } from '../exclusive.ts'
import type { Driver, FoundDevice, Hardlock, Secret } from '../hardlock.ts'
import { limits } from '../limits.ts'
import { mustHaveBoth } from '../programmed.ts'
import { readable } from '../readable.ts'
import { say } from '../texts.ts'
import { Turns } from '../turns.ts'
import { Key } from './key.ts'
import { hidBus } from './node-hid-bus.ts'
import type { KeyBus, KeyPlace } from './transport.ts'

const NAME = 'yubikey-hmac'
const SLOTS = { device: 1, family: 2 } as const

/**
 * YubiKeys and compatible keys. Slot 2 has the secret of the family, and slot 1 the secret of the device. A
 * clone is another key with the same secret in slot 2, written by the vendor.
 */
export function yubikeyDriver(bus: KeyBus = hidBus()): Driver {
  return {
    name: NAME,
    enumerate: () => enumerate(bus),
    async open(serial) {
      const found = (await enumerate(bus)).find((one) => one.serial === serial)
      if (!found) throw new HardlockError('NOT_FOUND', say('notPlugged', { model: NAME, serial }))
      const hold = await holdDevice(found.place)
      const opening = open(bus, found, hold)
      try {
        return await within(limits.openMsMax, `${found.model} ${serial}`, opening)
      } catch (error) {
        // One that opens too late is not wanted any more, and must not stay open.
        opening.then((late) => late.close()).catch(() => undefined)
        await hold.release()
        throw error
      }
    },
  }
}

function enumerate(bus: KeyBus): Promise<FoundDevice[]> {
  return bus.places().then((places) => readable(places, (place) => find(bus, place)))
}

/** A key that somebody has open is not disturbed with a question. */
async function find(bus: KeyBus, { path, model }: KeyPlace): Promise<FoundDevice> {
  const found = (serial: string) => ({ driver: NAME, serial, model, place: path })
  const held = await heldSerial(path)
  if (held !== undefined) return found(held)
  const hold = await holdDevice(path)
  try {
    const transport = await bus.open(path)
    try {
      const key = new Key(transport, model)
      const serial = undisturbed(() => key.serial())
      return found(String(await within(limits.challengeMsMax, model, serial)))
    } finally {
      await transport.close()
    }
  } finally {
    await hold.release()
  }
}

async function open(bus: KeyBus, device: FoundDevice, hold: Hold): Promise<Hardlock> {
  const transport = await bus.open(device.place)
  const name = `${device.model} ${device.serial}`
  const key = new Key(transport, name)
  try {
    await undisturbed(() => mustBe(device, key, name))
    await undisturbed(() => checkProgramming(key, name))
    await hold.tell(device.serial)
  } catch (error) {
    await transport.close()
    throw error
  }
  const turns = new Turns(name)
  return {
    device,
    challenge(challenge, secret) {
      checkChallenge(challenge)
      return turns.take(limits.challengeMsMax, () => undisturbed(() => answer(key, challenge, secret)))
    },
    present: () => turns.take(limits.presenceMsMax, () => undisturbed(() => mustBe(device, key, name))),
    close: () =>
      turns.end(limits.presenceMsMax, async () => {
        await transport.close()
        await hold.release()
      }),
  }
}

/** The path may be another key's by now: the serial says whose it is. */
async function mustBe(device: FoundDevice, key: Key, name: string): Promise<void> {
  const serial = await key.serial()
  if (String(serial) !== device.serial) throw new HardlockError('LOST', say('replaced', { name, serial }))
}

/** Other programs know nothing of our hold, and may ask the key something in the middle of an answer. */
async function undisturbed<T>(ask: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await ask()
    } catch (error) {
      const isDisturbed =
        error instanceof HardlockError && (error.code === 'GARBLED' || error.code === 'REFUSED')
      if (!isDisturbed || attempt === limits.disturbedTriesMax) throw error
      await pause(randomInt(limits.disturbedPauseMs))
    }
  }
}

function answer(key: Key, challenge: Uint8Array, secret: Secret): Promise<Buffer> {
  return key.hmac(SLOTS[secret], challenge, challenge.at(-1) === 0 ? 1 : 0)
}

/**
 * A slot that only takes 64 bytes would answer for the padding as well, so its answers would differ from the vendor's.
 * It is found by asking the same challenge with two paddings.
 */
async function checkProgramming(key: Key, name: string): Promise<void> {
  const { isProgrammed } = await key.status()
  const device = isProgrammed.slot1 && (isProgrammed.slot2 || (await answersChallenges(key)))
  mustHaveBoth({ family: isProgrammed.slot2, device }, name)
  for (const slot of Object.values(SLOTS)) {
    const challenge = randomBytes(limits.challengeSize)
    challenge[limits.challengeSize - 1] = 1
    const [one, other] = [await key.hmac(slot, challenge, 0), await key.hmac(slot, challenge, 2)]
    if (!one.equals(other)) {
      const text = `${name} takes challenges of 64 bytes only in slot ${slot}`
      throw new HardlockError('HALF_PROGRAMMED', text)
    }
  }
}

/** The factory's credential in slot 1 types passwords, and gives no answer to a challenge. */
async function answersChallenges(key: Key): Promise<boolean> {
  try {
    await answer(key, randomBytes(limits.challengeSize), 'device')
    return true
  } catch (error) {
    if (error instanceof HardlockError && error.code === 'REFUSED') return false
    throw error
  }
}
