import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32, deflateRawSync } from 'node:zlib'

/**
 * Packs a folder, itself included. Names are sorted and all times are the same, so the same files give the same archive.
 * The format is the plain one of 1989: less than 4 GiB, and 65,535 files.
 */
export function zip(parent: string, folder: string, epoch: number): Buffer {
  const stamp = dosTime(epoch)
  const names = readdirSync(join(parent, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(parent.length + 1))
    .sort()
  const pieces: Buffer[] = []
  const directory: Buffer[] = []
  let position = 0
  for (const path of names) {
    const content = readFileSync(join(parent, path))
    const packed = deflateRawSync(content, { level: 6 })
    const name = Buffer.from(path)
    // What the file's own header and the directory say alike: version 2.0, names in UTF-8, deflated.
    const about = Buffer.alloc(26)
    about.writeUInt16LE(20, 0)
    about.writeUInt16LE(0x0800, 2)
    about.writeUInt16LE(8, 4)
    about.writeUInt32LE(stamp, 6)
    about.writeUInt32LE(crc32(content), 10)
    about.writeUInt32LE(packed.length, 14)
    about.writeUInt32LE(content.length, 18)
    about.writeUInt16LE(name.length, 22)
    const place = Buffer.alloc(14)
    place.writeUInt32LE(position, 10)
    directory.push(Buffer.from('PK\x01\x02\x14\x00', 'latin1'), about, place, name)
    const entry = [Buffer.from('PK\x03\x04', 'latin1'), about, name, packed]
    pieces.push(...entry)
    for (const piece of entry) position += piece.length
  }
  const listed = Buffer.concat(directory)
  const end = Buffer.alloc(22)
  end.write('PK\x05\x06', 'latin1')
  end.writeUInt16LE(names.length, 8)
  end.writeUInt16LE(names.length, 10)
  end.writeUInt32LE(listed.length, 12)
  end.writeUInt32LE(position, 16)
  return Buffer.concat([...pieces, listed, end])
}

/** Seconds since 1970 as the two 16-bit numbers of MS-DOS, the time first. */
function dosTime(epoch: number): number {
  const date = new Date(epoch * 1000)
  const day = ((date.getUTCFullYear() - 1980) << 9) | ((date.getUTCMonth() + 1) << 5) | date.getUTCDate()
  const time = (date.getUTCHours() << 11) | (date.getUTCMinutes() << 5) | (date.getUTCSeconds() >> 1)
  return ((day << 16) | time) >>> 0
}
