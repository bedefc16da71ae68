/**
 * Conformance of the driver with node-hid as it ships, on a machine's USB as umockdev mocks it. Started by main.ts, for
 * the library that mocks must be there from the first instant.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes, randomInt } from 'node:crypto'
import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import t from 'tap'
import { yubikeyDriver } from '../../src/yubikey/driver.ts'
import { hidBus } from '../../src/yubikey/node-hid-bus.ts'
import { conformance, hmac } from '../kit/conformance.ts'
import { asNobody } from '../kit/nobody.ts'
import { VirtualKey } from '../kit/virtual-key.ts'
import { reportDescriptor } from './report-descriptor.ts'

/** The mocked USB. What programs ask of its keys is answered here. */
class MockedUsb {
  readonly #process: ChildProcess
  readonly #keys = new Map<number, VirtualKey>()
  readonly #late: (() => void)[] = []
  #root: string | undefined
  #notify: (() => void) | undefined
  #plugs = 0

  constructor() {
    const script = join(import.meta.dirname, '../../../test/hardware/mocked-usb.py')
    // Debian's own Python has the bindings; the library that mocks is not for it.
    this.#process = spawn('/usr/bin/python3', [script, reportDescriptor.toString('hex')], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, LD_PRELOAD: '' },
    })
    createInterface({ input: this.#process.stdout! }).on('line', (line) => this.#take(line))
  }

  async start(): Promise<void> {
    await this.#next()
    process.env.UMOCKDEV_DIR = this.#root
    chmodSync(this.#root!, 0o755)
  }

  async plug(key: VirtualKey): Promise<void> {
    const number = this.#plugs++
    this.#keys.set(number, key)
    this.#say(`plug ${number}`)
    await this.#next()
    // The library that mocks needs its own socket also where opening the device fails.
    chmodSync(join(this.#root!, 'ioctl', 'dev', `hidraw${number}`), 0o666)
  }

  async unplug(key: VirtualKey): Promise<void> {
    const number = this.#numberOf(key)
    this.#keys.delete(number)
    this.#say(`unplug ${number}`)
    await this.#next()
  }

  /** What was asked while a key hung is answered when it goes on. */
  hang(key: VirtualKey, hangs: boolean): void {
    key.trouble = { hangs }
    if (!hangs) for (const answer of this.#late.splice(0)) answer()
  }

  forbid(key: VirtualKey, forbidden: boolean): void {
    asNobody(join(this.#root!, 'dev', `hidraw${this.#numberOf(key)}`), forbidden)
  }

  end(): void {
    this.#say('end')
  }

  #numberOf(key: VirtualKey): number {
    return [...this.#keys].find(([, one]) => one === key)![0]
  }

  #take(line: string): void {
    const [word, place, report] = line.split(' ')
    if (word === 'root') this.#root = place
    if (word !== 'get' && word !== 'set') return this.#notify?.()
    const key = this.#keys.get(Number(place))
    const answer = () => {
      if (!key) return this.#say(`refuse ${place}`)
      if (word === 'get') return this.#say(`answer ${place} ${key.read().toString('hex')}`)
      key.write(Buffer.from(report!, 'hex'))
      this.#say(`answer ${place}`)
    }
    if (key?.trouble.hangs) this.#late.push(answer)
    else answer()
  }

  #next(): Promise<void> {
    return new Promise((resolve) => {
      this.#notify = resolve
    })
  }

  #say(line: string): void {
    this.#process.stdin!.write(`${line}\n`)
  }
}

const usb = new MockedUsb()
await usb.start()

await t.test('conformance, with node-hid as it ships', (t) =>
  conformance(t, async (t) => {
    const key = new VirtualKey(randomInt(1, 2 ** 32 - 1))
    const secrets = { family: randomBytes(20), device: randomBytes(20) }
    key.program(1, secrets.device)
    key.program(2, secrets.family)
    await usb.plug(key)
    t.teardown(() => usb.unplug(key))
    return {
      driver: yubikeyDriver(hidBus()),
      serial: String(key.serial),
      expected: (challenge, secret) => hmac(secrets[secret], challenge),
      unplug: () => usb.unplug(key),
      replug: () => usb.plug(key),
      hang: (hangs) => usb.hang(key, hangs),
      forbid: (forbidden) => usb.forbid(key, forbidden),
      reprogram(has) {
        key.erase()
        if (has.includes('device')) key.program(1, secrets.device)
        if (has.includes('family')) key.program(2, secrets.family)
      },
    }
  }),
)

usb.end()
