import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { type JournalLine, readLines } from '../src/emergency/journal.ts'

const file = join(t.testdir(), 'erp.emergency')
const common = { at: '2026-03-01T12:00:00.000Z', owner: 'joão' }
const number = { name: 'nf', company: '01', branch: '0101', value: '900001' }
const lines: readonly JournalLine[] = [
  { ...common, what: 'license', wanted: '4000', units: 2 },
  { ...common, what: 'number', number, namespace: 'production' },
  { ...common, what: 'rolledBack', number: { ...number, period: '2026' } },
  { ...common, what: 'returned', wanted: '4000' },
]
const texts = lines.map((line) => JSON.stringify(line))
const good = Buffer.from(`${texts.join('\n')}\n`)

function read(content: string | Buffer): JournalLine[] {
  writeFileSync(file, content)
  return [...readLines(file)]
}

/** The settlement uses these fields without a check. One line that lacks them would stop it for all journals. */
function isUsable(line: JournalLine): boolean {
  if (line.what === 'number' || line.what === 'rolledBack') {
    return [line.number?.name, line.number?.company, line.number?.branch].every(
      (part) => typeof part === 'string',
    )
  }
  return 'wanted' in line && typeof line.wanted === 'string' && Number.isSafeInteger(line.units ?? 1)
}

await t.test(
  'a journal that is cut anywhere keeps its whole lines, and those written after them',
  async (t) => {
    for (let size = 0; size < good.length; size += 7) {
      const part = good.subarray(0, size)
      const whole = lines.filter((_, at) => part.includes(texts[at]!))
      const continued = Buffer.concat([part, Buffer.alloc(size % 3), Buffer.from(`\n${texts[1]}\n`)])
      const isLastLost = size % 3 > 0 && good[size] === 0x0a
      t.strictSame(read(continued), [...(isLastLost ? whole.slice(0, -1) : whole), lines[1]], `${size} bytes`)
    }
  },
)

await t.test('a changed byte gives no line that the settlement cannot use', async (t) => {
  const random = new Random(testSeed())
  const unusable = Array.from({ length: 1_000 }, () => {
    const changed = Buffer.from(good)
    const at = random.below(good.length)
    changed[at] = random.chance(0.5) ? good[at]! ^ (1 << random.below(8)) : random.below(256)
    return read(changed).filter((line) => !isUsable(line))
  })
  t.strictSame(unusable.flat().slice(0, 3), [])
})
