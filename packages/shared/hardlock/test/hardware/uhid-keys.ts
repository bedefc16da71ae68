/**
 * Keys on the kernel's own HID layer: each is given to /dev/uhid as a keyboard that answers as a YubiKey does. A process
 * of its own, because whoever asks a key waits for it in the kernel. Talks with guest.ts by messages.
 */
import { type FileHandle, open, readdir } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { VirtualKey } from '../kit/virtual-key.ts'
import { reportDescriptor } from './report-descriptor.ts'

/** Asks for a key to be plugged in, or by its number to be unplugged. The answer is its number, when it is done. */
export type Order =
  | { readonly serial: number; readonly family?: string; readonly device?: string }
  | { readonly unplug: number }

/** linux/uhid.h */
const Event = {
  destroy: 1,
  start: 2,
  stop: 3,
  getReport: 9,
  getReportReply: 10,
  create: 11,
  setReport: 13,
  setReportReply: 14,
} as const
const EVENT_SIZE = 4_380
const BUS_USB = 3

const plugged: FileHandle[] = []
let shown = 0

process.on('message', async (order: Order) => {
  if ('unplug' in order) return plugged[order.unplug]!.write(eventOf(Event.destroy))
  const key = new VirtualKey(order.serial)
  if (order.device !== undefined) key.program(1, Buffer.from(order.device, 'hex'))
  if (order.family !== undefined) key.program(2, Buffer.from(order.family, 'hex'))
  const uhid = await open('/dev/uhid', 'r+')
  const number = plugged.push(uhid) - 1
  await uhid.write(createEvent())
  await serve(key, uhid, async (change) => {
    shown += change
    // The device file comes a moment after the news, and goes a moment before or after it.
    while ((await readdir('/sys/class/hidraw')).length !== shown) await pause(5)
    process.send!(number)
  })
})

/** @param changed by one device more, or one less */
async function serve(key: VirtualKey, uhid: FileHandle, changed: (by: 1 | -1) => unknown): Promise<void> {
  const event = Buffer.alloc(EVENT_SIZE)
  for (;;) {
    await uhid.read(event, 0, EVENT_SIZE, null)
    const id = event.readUInt32LE(4)
    switch (event.readUInt32LE(0)) {
      case Event.start:
        changed(1)
        break
      case Event.stop:
        await uhid.close()
        changed(-1)
        return
      case Event.getReport:
        // The report's number comes first.
        await uhid.write(reply(Event.getReportReply, id, Buffer.concat([Buffer.alloc(1), key.read()])))
        break
      case Event.setReport: {
        const size = event.readUInt16LE(10)
        key.write(Buffer.from(event.subarray(12, 12 + size).subarray(-8)))
        await uhid.write(reply(Event.setReportReply, id))
        break
      }
      default:
    }
  }
}

function createEvent(): Buffer {
  const out = eventOf(Event.create)
  out.write('Yubico YubiKey OTP+FIDO+CCID', 4)
  // Behind the name (128), the place (64) and the serial (64).
  let at = 4 + 128 + 64 + 64
  at = out.writeUInt16LE(reportDescriptor.length, at)
  at = out.writeUInt16LE(BUS_USB, at)
  for (const number of [0x1050, 0x0401, 0, 0]) at = out.writeUInt32LE(number, at)
  out.set(reportDescriptor, at)
  return out
}

function reply(type: number, id: number, data?: Buffer): Buffer {
  const out = eventOf(type)
  out.writeUInt32LE(id, 4)
  if (data) {
    out.writeUInt16LE(data.length, 10)
    out.set(data, 12)
  }
  return out
}

function eventOf(type: number): Buffer {
  const out = Buffer.alloc(EVENT_SIZE)
  out.writeUInt32LE(type, 0)
  return out
}
