import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '@tranca/tool'
import t from 'tap'
import { entriesIn, readWrites, replay } from '../src/power/write-log.ts'

const SECTOR = 512

interface Entry {
  readonly sector: number
  readonly text?: string
  readonly flags?: number
}

/** A log as QEMU writes it. */
function logOf(entries: readonly Entry[]): Buffer {
  const numbers = (...values: (number | bigint)[]): Buffer => {
    const sector = Buffer.alloc(SECTOR)
    for (const [at, value] of values.entries()) sector.writeBigUInt64LE(BigInt(value), at * 8)
    return sector
  }
  return Buffer.concat([
    numbers(0x6a736677736872n, 1, entries.length, SECTOR),
    ...entries.flatMap(({ sector, text, flags = 0 }) => {
      const head = numbers(sector, text === undefined ? 0 : 1, flags, 0)
      return text === undefined ? [head] : [head, Buffer.alloc(SECTOR, text)]
    }),
  ])
}

await t.test(
  'after a power cut a disk has what was flushed, and of the rest what chance decides',
  async (t) => {
    const folder = t.testdir()
    const [log, image] = [join(folder, 'log'), join(folder, 'image')]
    writeFileSync(
      log,
      logOf([
        { sector: 0, text: 'a' },
        { sector: 1, text: 'b' },
        { sector: 0, flags: 1 },
        { sector: 0, text: 'c' },
      ]),
    )
    t.equal(entriesIn(log), 4)
    t.equal(readWrites(log, 2).length, 1, 'nothing is flushed yet')
    const seen = new Set<string>()
    for (let seed = 1; seed <= 20; seed++) {
      writeFileSync(image, Buffer.alloc(2 * SECTOR, '-'))
      const [first, rest] = readWrites(log, 4)
      replay({ log, image, flushed: [first!], rest: rest!, random: new Random(seed) })
      const disk = readFileSync(image, 'latin1')
      seen.add(disk[0]! + disk[SECTOR])
    }
    t.strictSame([...seen].sort(), ['ab', 'cb'])
    writeFileSync(image, 'no log')
    t.throws(() => entriesIn(image), /is no log of writes/)
  },
)
