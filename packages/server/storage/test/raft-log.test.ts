// Needs: time

import { Buffer } from 'node:buffer'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { testSeed } from '@tranca/tool/random'
import * as fc from 'fast-check'
import t from 'tap'
import { sumAfter } from '../src/log-sum.ts'
import { MemoryDisk } from '../src/memory-disk.ts'
import { openNodeStorage } from '../src/open-node-storage.ts'
import type { Entry, LogPoint } from '../src/types.ts'
import { readFrame } from '../src/wal/frame-reader.ts'
import type { WalPiece } from '../src/wal/frame-writer.ts'
import { FrameWriter } from '../src/wal/frame-writer.ts'
import { confState, directory, entriesOf, openOn, powerCycle, tiny } from './kit.ts'
import { logConformance } from './log-conformance.ts'

const seed = { seed: testSeed() }

await t.test('a log in memory', (t) =>
  logConformance(t, async () => {
    const disk = new MemoryDisk()
    return { open: (options) => openOn(disk, options) }
  }),
)

await t.test('a log on the real disk', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'tranca-log-'))
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  let number = 0
  await logConformance(t, async () => {
    const directory = join(folder, `n${++number}`)
    return {
      open: (options) =>
        openNodeStorage({
          directory,
          clusterId: 'erp',
          nodeId: '1',
          limits: tiny,
          initial: { index: 0, term: 0, confState },
          ...options,
        }),
    }
  })
})

const entry = fc.record({
  term: fc.integer({ min: 1, max: 2 ** 40 }),
  type: fc.constantFrom('normal' as const, 'confChange' as const, 'confChangeV2' as const),
  // Zeros on purpose: a sector full of them must not look as if it had not been written.
  data: fc.oneof(
    fc.uint8Array({ maxLength: 60 }),
    fc.integer({ min: 0, max: 1700 }).map((size) => new Uint8Array(size)),
  ),
})
const piece = fc.record({
  mark: fc.option(fc.record({ index: fc.nat(), term: fc.nat(), sum: fc.nat() }), { nil: undefined }),
  hardState: fc.option(fc.record({ term: fc.nat(), vote: fc.nat(), commit: fc.nat() }), { nil: undefined }),
  first: fc.integer({ min: 1, max: 2 ** 40 }),
  before: fc.record({ term: fc.nat(), sum: fc.nat() }),
  entries: fc.array(entry, { maxLength: 6 }),
})
const frame = fc.record({
  offset: fc.integer({ min: 516, max: 1600 }),
  pieces: fc.array(piece, { minLength: 1, maxLength: 4 }),
})
type RawFrame = typeof frame extends fc.Arbitrary<infer T> ? T : never
const place = { record: 7, segment: 3, chain: 0x12345678 }

function piecesOf(raw: RawFrame): WalPiece[] {
  return raw.pieces.map((p) => ({
    mark: p.mark,
    hardState: p.hardState,
    span:
      p.entries.length === 0
        ? undefined
        : { before: { index: p.first - 1, ...p.before }, last: { index: p.first, term: 0, sum: 0 } },
    entries: p.entries.map((e, i): Entry => ({ ...e, index: p.first + i })),
  }))
}

function lay(raw: RawFrame) {
  const encoded = new FrameWriter().encode(piecesOf(raw), raw.offset, place)
  const segment = Buffer.alloc(64 * 1024)
  encoded.bytes.copy(segment, encoded.position)
  return { segment, ...encoded }
}

await t.test('a frame reads back as it was written, wherever it lies', async (t) => {
  await fc.assert(
    fc.property(frame, (raw) => {
      const { segment, end, chain } = lay(raw)
      const found = readFrame(segment, raw.offset, place)
      if (found.kind !== 'frame' || found.end !== end || found.chain !== chain) return false
      const shown = (e: Entry) => `${e.index}/${e.term}/${e.type}/${Buffer.from(e.data).toString('hex')}`
      const entries = found.items.flatMap((item) => (item.kind === 'entries' ? item.entries : []))
      const wanted = piecesOf(raw).flatMap((p) => p.entries)
      const point = ({ index, term, sum }: LogPoint) => `${index}/${term}/${sum}`
      const points = found.items.flatMap((item) =>
        item.kind === 'entries' ? [point(item.before)] : item.kind === 'mark' ? [point(item.mark)] : [],
      )
      const asked = piecesOf(raw).flatMap((p) => [p.mark, p.span?.before].filter((one) => one !== undefined))
      return (
        points.join() === asked.map(point).join() && entries.map(shown).join() === wanted.map(shown).join()
      )
    }),
    { numRuns: 300, ...seed },
  )
  t.pass('300 frames')
})

await t.test('a write of which any sectors are missing is torn, never damaged and never whole', async (t) => {
  await fc.assert(
    fc.property(frame, fc.iterator(fc.boolean()), (raw, keep) => {
      const { segment, position, end } = lay(raw)
      let missing = 0
      for (let at = position; at < end;) {
        const next = Math.min(end, (Math.floor(at / 512) + 1) * 512)
        if (!keep.next().value) {
          segment.fill(0, at, next)
          missing++
        }
        at = next
      }
      const found = readFrame(segment, raw.offset, place)
      return missing === 0 ? found.kind === 'frame' : found.kind === 'torn' || found.kind === 'end'
    }),
    { numRuns: 500, ...seed },
  )
  t.pass('500 frames')
})

await t.test('a whole write with one byte changed is damaged, never torn and never the end', async (t) => {
  await fc.assert(
    fc.property(frame, fc.nat(), fc.integer({ min: 1, max: 255 }), (raw, where, change) => {
      const { segment, bytes, position, end } = lay(raw)
      const at = position + (where % bytes.length)
      segment[at] = segment[at]! ^ change
      const found = readFrame(segment, raw.offset, place)
      // The marker before a frame's header is not part of any record.
      const outside = at % 512 < 4 && at < position + 4
      return found.kind === 'damaged' || (outside && found.kind === 'frame' && found.end === end)
    }),
    { numRuns: 1000, ...seed },
  )
  t.pass('1000 frames')
})

await t.test(
  'the running checksum of a log tells two histories apart, and is the same after a start',
  async (t) => {
    const [one, other] = [new MemoryDisk(), new MemoryDisk()]
    const first = await openOn(one)
    const second = await openOn(other)
    for (const { log } of [first, second]) await log.append({ entries: entriesOf(1, 20, 1) })
    t.same(first.log.point(20), second.log.point(20))

    const forked = entriesOf(21, 1, 1).map((entry) => ({ ...entry, data: Buffer.from('other') }))
    await first.log.append({ entries: entriesOf(21, 1, 1) })
    await second.log.append({ entries: forked })
    // What follows is equal again, and does not hide it.
    for (const { log } of [first, second]) await log.append({ entries: entriesOf(22, 20, 1) })
    t.same(first.log.point(20), second.log.point(20))
    for (let index = 21; index <= 41; index++) {
      const [a, b] = [first.log.point(index)!, second.log.point(index)!]
      t.ok(a.term === b.term && a.sum !== b.sum, `entry ${index}`)
    }
    // Replaced, and cut off behind a checkpoint: as if it had been written so from the beginning.
    await second.log.append({ entries: [...entriesOf(21, 1, 1), ...entriesOf(22, 20, 1)] })
    await second.checkpoint([{ key: 'a', value: 1 }], { index: 30, term: 1, confState })
    t.equal(second.log.point(20), undefined, 'cut off')
    t.equal(second.meta.sum, first.log.point(30)?.sum)
    const points = [31, 35, 41].map((index) => first.log.point(index))
    await second.close()
    powerCycle(other)
    const again = await openOn(other)
    t.same(
      [31, 35, 41].map((index) => again.log.point(index)),
      points,
    )
    for (const storage of [first, again]) await storage.close()
  },
)

await t.test('a ledger that was not made of the entries in the log is refused', async (t) => {
  const disks = [new MemoryDisk(), new MemoryDisk()] as const
  for (const [at, disk] of disks.entries()) {
    const storage = await openOn(disk)
    const entries = entriesOf(1, 10, 1).map((entry) => ({ ...entry, data: Buffer.alloc(20, at) }))
    await storage.log.append({ entries })
    await storage.checkpoint([{ key: 'a', value: at }], { index: 8, term: 1, confState })
    await storage.close()
  }
  const [disk, other] = disks
  for (const name of await disk.list(`${directory}/ledger-1`))
    disk.plant(`${directory}/ledger-1/${name}`, await other.read(`${directory}/ledger-1/${name}`))
  await t.rejects(openOn(disk), { code: 'LOG_DAMAGED', message: /not those that the ledger was made of/ })
})

await t.test('the order of entries, their terms and types count', async (t) => {
  const data = Buffer.alloc(0)
  const sumOf = (terms: readonly number[]) =>
    terms.reduce((sum, term) => sumAfter(sum, { term, type: 'normal', data }), 0)
  const sums = [[1, 1, 3], [1, 2, 3], [2, 2, 3], [1, 3], [3], []].map(sumOf)
  t.equal(new Set(sums).size, sums.length)
  t.not(sumAfter(7, { term: 1, type: 'normal', data }), sumAfter(7, { term: 1, type: 'confChange', data }))
})
