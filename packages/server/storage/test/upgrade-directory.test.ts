// Needs: time
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { unknownSum } from '../src/format.ts'
import {
  diskStores,
  type Entry,
  forgetLocks,
  format1Mark,
  MemoryDisk,
  type MemoryDiskOptions,
  openNodeStorage,
  readDirectory,
  resetForRejoin,
  sumAfter,
  verifyDirectory,
} from '../src/index.ts'

const directory = 'data'
const aside = 'data/before-upgrade-1'

/** A directory that the release wrote: see scripts/releases/record-files.mjs. */
function diskOf(release: string, options: MemoryDiskOptions = {}): MemoryDisk {
  const folder = fileURLToPath(new URL(`../../testdata/releases/${release}`, import.meta.url))
  const disk = new MemoryDisk(options)
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name)
    if (entry.isFile()) disk.plant(relative(folder, file).replaceAll('\\', '/'), readFileSync(file))
  }
  return disk
}

function placeOf(disk: MemoryDisk) {
  return {
    directory,
    clusterId: 'erp',
    nodeId: '1',
    disk,
    stores: diskStores(disk),
    limits: { segmentSize: 4096 },
  }
}

async function contentOf(disk: MemoryDisk) {
  const storage = await openNodeStorage(placeOf(disk))
  const { rows, log, meta, isNew, rejoining } = storage
  const entries = log.entries(meta.index + 1, log.lastIndex() + 1, Number.POSITIVE_INFINITY)
  const content = {
    isNew,
    rejoining,
    rows,
    index: meta.index,
    voters: meta.confState.voters,
    entries,
    hardState: log.hardState,
  }
  await storage.close()
  return content
}

const written = {
  isNew: false,
  rejoining: false,
  rows: ['a', 'b', 'c'].map((key) => ({ key, value: { name: key } })),
  index: 10,
  voters: [1, 2, 3],
  entries: Array.from({ length: 21 }, (_, at) => at + 11).map((index) => {
    return {
      index,
      term: index < 30 ? 1 : 2,
      type: 'normal',
      data: Buffer.from(`entry ${index} `.repeat(20)),
    }
  }),
  hardState: { term: 3, vote: 2, commit: 29 },
}

for (const { commit: release } of releasesWith('storage')) {
  await t.test(`a directory of ${release} opens whole, again and again`, async (t) => {
    const disk = diskOf(release)
    t.strictSame(await contentOf(disk), written)
    t.strictSame(await contentOf(disk), written)
    t.strictSame((await verifyDirectory(disk, directory, diskStores(disk))).findings, [])
  })
}

await t.test('format 1 is read and verified without a change', async (t) => {
  const disk = diskOf('ee55d78')
  const before = disk.files()
  const { format, rows, entries } = await readDirectory(disk, directory, diskStores(disk))
  t.strictSame({ format, rows, entries }, { format: 1, rows: written.rows, entries: written.entries })
  const { ok, findings } = await verifyDirectory(disk, directory, diskStores(disk))
  t.equal(ok, true)
  t.strictSame(
    findings.map(({ text }) => text),
    ['the directory is of format 1: the next start converts it to format 2'],
  )
  t.strictSame(disk.files(), before)
})

await t.test('the old content is kept byte for byte, and the start says where', async (t) => {
  const disk = diskOf('ee55d78')
  const before = disk.files()
  const storage = await openNodeStorage(placeOf(disk))
  t.strictSame(storage.recovered.notes, [
    `the directory was converted from format 1 to format 2; its old content is in ${aside}`,
  ])
  t.ok(storage.starts > 1, 'other members remember one start')
  await storage.close()
  for (const [path, bytes] of before)
    t.strictSame(disk.files().get(path.replace(directory, aside)), bytes, path)
})

await t.test('a crash at any moment of the conversion, and of the next start, loses nothing', async (t) => {
  const crashes = async (disk: MemoryDisk, call: number): Promise<boolean> => {
    disk.crashAt = disk.mutations + call
    await contentOf(disk).catch(() => undefined)
    const hasCrashed = disk.mutations >= disk.crashAt
    disk.crash()
    forgetLocks(disk)
    return hasCrashed
  }
  // The disk loses the last changes of names, keeps them, or keeps them in order.
  for (const options of [{}, { random: () => 0.1 }, { random: () => 0.6, namesInOrder: true }]) {
    const wrong: string[] = []
    let call = 1
    for (let hasCrashed = true; hasCrashed; call++) {
      const disk = diskOf('ee55d78', options)
      hasCrashed = await crashes(disk, call)
      await crashes(disk, 1 + ((call * 7) % 23))
      const found = await contentOf(disk).catch((error: Error) => error.message)
      if (JSON.stringify(found) !== JSON.stringify(written))
        wrong.push(`call ${call}: ${JSON.stringify(found).slice(0, 200)}`)
    }
    t.strictSame(wrong, [])
    t.ok(call > 30, `${call} moments`)
  }
})

await t.test('what stands in the way of a conversion changes nothing', async (t) => {
  const refuses = async (disk: MemoryDisk, code: string, more = {}) => {
    const before = disk.files()
    await t.rejects(openNodeStorage({ ...placeOf(disk), ...more }), { code })
    t.strictSame(disk.files(), before, code)
  }
  await refuses(diskOf('ee55d78'), 'WRONG_NODE', { nodeId: '2' })
  await refuses(diskOf('ee55d78', { capacity: 48_000 }), 'DISK_FULL')
  const used = diskOf('ee55d78')
  await diskStores(used).open('data/ledger-1', { create: false })
  await refuses(used, 'LOCKED')

  const damaged = diskOf('ee55d78')
  const segment = damaged.files().get('data/log/0000000001.seg')!
  segment[700]! ^= 1
  damaged.plant('data/log/0000000001.seg', segment)
  await refuses(damaged, 'LOG_DAMAGED')
  t.equal((await resetForRejoin(placeOf(damaged))).starts, 1, 'it can be repaired')
})

await t.test('the running checksum is unknown until the first entry of a later version', async (t) => {
  const entry = (type: Entry['type'], ...bytes: number[]) => ({ term: 2, type, data: Buffer.from(bytes) })
  for (const old of [entry('normal'), entry('normal', format1Mark, 7), entry('confChangeV2', 1, 2)]) {
    t.equal(sumAfter(unknownSum, old), unknownSum)
    t.not(sumAfter(5, old), 5)
  }
  t.equal(
    new Set([unknownSum, ...[7, 8].map((byte) => sumAfter(unknownSum, entry('normal', 1, byte)))]).size,
    3,
  )
})
