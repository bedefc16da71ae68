import { existsSync } from 'node:fs'
import { HardlockError } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import { REPORT_SIZE } from './reports.ts'
import type { KeyBus, KeyTransport } from './transport.ts'

type NodeHid = typeof import('node-hid')

const VENDOR = 0x1050
/** The keyboard interface, on which challenges are answered. */
const USAGE_PAGE = 1
const USAGE = 6

/**
 * Keys on the machine's USB, through node-hid. It is loaded with the first call, so that a node without a dongle needs
 * no system library. Only the asynchronous interface is used: a frozen key blocks a synchronous call for five seconds.
 *
 * The texts of its errors differ by system and driver, so they are kept as a cause and never read.
 */
export function hidBus(library: () => Promise<NodeHid> = nodeHid): KeyBus {
  let loading: Promise<NodeHid> | undefined
  const load = () => (loading ??= library())
  return {
    async places() {
      const devices = await load()
        .then((hid) => hid.devicesAsync())
        .catch((cause: unknown) => {
          throw new HardlockError('NO_LIBRARY', say('noUsb'), {
            cause,
          })
        })
      return devices
        .filter((one) => one.vendorId === VENDOR && one.usagePage === USAGE_PAGE && one.usage === USAGE)
        .slice(0, limits.devicesMax)
        .flatMap(({ path, product }) => (path === undefined ? [] : [{ path, model: product ?? 'YubiKey' }]))
    },
    async open(path) {
      const hid = await load()
      try {
        return transportOf(await hid.HIDAsync.open(path), path)
      } catch (cause) {
        const isThere = !path.startsWith('/') || existsSync(path)
        throw isThere
          ? new HardlockError('NO_PERMISSION', say('cannotOpen', { path }), { cause })
          : new HardlockError('LOST', say('gone', { file: path }), { cause })
      }
    },
  }
}

async function nodeHid(): Promise<NodeHid> {
  const module = await import('node-hid')
  return module.default ?? module
}

function transportOf(device: Awaited<ReturnType<NodeHid['HIDAsync']['open']>>, path: string): KeyTransport {
  // Without a listener an unplug would end the process; what matters is seen by the next call.
  device.on('error', () => undefined)
  const lost = (cause: unknown) => new HardlockError('LOST', say('silent', { path }), { cause })
  return {
    async read() {
      const report = await device.getFeatureReport(0, REPORT_SIZE + 1).catch((cause: unknown) => {
        throw lost(cause)
      })
      // The report's id comes first.
      const bytes = Buffer.from(report)
      if (bytes.length !== REPORT_SIZE + 1) {
        throw new HardlockError('GARBLED', say('shortReport', { path, size: bytes.length }))
      }
      return bytes.subarray(1)
    },
    async write(report) {
      await device.sendFeatureReport([0, ...report]).catch((cause: unknown) => {
        throw lost(cause)
      })
    },
    async close() {
      await device.close().catch(() => undefined)
    },
  }
}
