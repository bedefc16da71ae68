// Needs: root
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import type { DurableLog } from '../src/durable-log.ts'
import { MemoryDisk } from '../src/memory-disk.ts'
import { openNodeStorage } from '../src/open-node-storage.ts'
import type { Entry } from '../src/types.ts'
import { allEntries, confState, directory, entriesOf, hard, openOn, powerCycle, tiny } from './kit.ts'

await t.test(
  'a new directory on a disk that is too small is refused, and made when there is room',
  async (t) => {
    const disk = new MemoryDisk()
    disk.capacity = 4 * 4096 - 1
    await t.rejects(openOn(disk), {
      code: 'DISK_FULL',
      message: /needs 16384 bytes on its disk, and 16383 are free \(file n1\)\. Free space/,
    })
    t.notOk(disk.files().has(`${directory}/superblock`))
    disk.capacity = Number.POSITIVE_INFINITY
    const storage = await openOn(disk)
    await storage.log.append({ entries: entriesOf(1, 5, 1) })
    await storage.close()
  },
)

await t.test('segments may have another size from one start to the next', async (t) => {
  const disk = new MemoryDisk()
  let last = 0
  for (const segmentSize of [8192, 4096, 16_384]) {
    const storage = await openOn(disk, { limits: { ...tiny, segmentSize, tailEntriesMax: 1000 } })
    t.equal(storage.log.lastIndex(), last)
    for (let round = 0; round < 10; round++, last += 20)
      await storage.log.append({ entries: entriesOf(last + 1, 20, 1, 100) })
    await storage.close()
  }
  const storage = await openOn(disk)
  t.same(allEntries(storage), entriesOf(1, last, 1, 100).map(asWritten))
  await storage.close()

  /** Each append began with an entry of its own first size. */
  function asWritten(entry: Entry): Entry {
    return entriesOf(entry.index - ((entry.index - 1) % 20), 20, 1, 100)[(entry.index - 1) % 20]!
  }
})

/** Appends one entry after the other; `last` is the last one that was acknowledged. */
function writerTo(log: DurableLog) {
  const writer = {
    last: 0,
    append: async () => {
      await log.append({ entries: entriesOf(writer.last + 1, 1, 1, 500) })
      writer.last += 1
    },
  }
  return writer
}

await t.test('a disk that has room again in time was never full', async (t) => {
  const disk = new MemoryDisk()
  const storage = await openOn(disk, { limits: { ...tiny, segmentSize: 64 * 1024 } })
  const { log } = storage
  const writer = writerTo(log)
  disk.capacity = 0
  while (log.status !== 'full') await writer.append()
  await writer.append()
  disk.capacity = Number.POSITIVE_INFINITY
  t.equal(log.status, 'full', 'nobody has looked yet')
  await storage.checkpoint([], { index: writer.last, term: 1, confState })
  for (let round = 0; round < 500; round++) await writer.append()
  t.equal(log.status, 'open')
  await storage.close()
  const again = await openOn(disk)
  t.equal(again.log.lastIndex(), writer.last)
  await again.close()
})

await t.test('a file of the log that is in use is not prepared once more', async (t) => {
  const held: (() => void)[] = []
  let isSlow = false
  const disk = new MemoryDisk({
    schedule: ({ operation }, finish) => {
      if (isSlow && operation === 'preallocate') held.push(finish)
      else queueMicrotask(finish)
    },
  })
  const storage = await openOn(disk, { limits: { ...tiny, segmentSize: 64 * 1024 } })
  const { log } = storage
  const writer = writerTo(log)
  disk.capacity = 0
  await t.rejects(
    async () => {
      for (;;) await writer.append()
    },
    { code: 'DISK_FULL' },
  )
  disk.capacity = Number.POSITIVE_INFINITY
  isSlow = true
  await storage.checkpoint([], { index: writer.last, term: 1, confState })
  // Votes still fit, until one needs the file that is being prepared.
  let term = 1
  let written = 0
  while (written === term - 1) {
    log.append({ hardState: hard(++term, 0, writer.last) }).then(
      () => written++,
      (error: unknown) => t.fail(String(error)),
    )
    await new Promise((resolve) => setImmediate(resolve))
  }
  await storage.checkpoint([], { index: writer.last, term: 1, confState })
  while (held.length > 0) {
    held.shift()!()
    await new Promise((resolve) => setImmediate(resolve))
    await writer.append()
  }
  isSlow = false
  await storage.close()
  const again = await openOn(disk)
  t.equal(again.log.lastIndex(), writer.last)
  t.equal(again.log.hardState.term, term)
  await again.close()
})

await t.test('a file of the log stays until the next one says how the log went on', async (t) => {
  let isHeld = false
  const disk = new MemoryDisk({
    schedule: ({ operation, path }, finish) => {
      if (operation === 'write' && path.endsWith('/0000000002.seg')) isHeld = true
      else queueMicrotask(finish)
    },
  })
  const storage = await openOn(disk)
  let last = 0
  while (!isHeld) {
    storage.log.append({ entries: entriesOf(last + 1, 1, 1, 100) }).then(
      () => last++,
      () => {},
    )
    await new Promise((resolve) => setImmediate(resolve))
  }
  await storage.checkpoint([], { index: last, term: 1, confState })
  await storage.log.compact(last, { bytes: 0, entries: 0 })
  powerCycle(disk)
  const again = await openOn(disk.clone())
  t.same([again.log.lastIndex(), again.meta.index], [last, last])
  await again.close()
})

await t.test('a disk of 1 MB fills up: all that was acknowledged is there when it has room', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-small-disk-'))
  const data = join(folder, 'data')
  mkdirSync(data)
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', data], { stdio: 'ignore' })
  } catch {
    rmdirSync(data)
    rmdirSync(folder)
    t.pass('a full disk loses nothing', { skip: 'this user cannot mount a disk' })
    return
  }
  t.teardown(() => {
    execFileSync('umount', ['--lazy', data])
    rmdirSync(data)
    rmdirSync(folder)
  })
  const options = {
    directory: data,
    clusterId: 'erp',
    nodeId: '1',
    initial: { index: 0, term: 0, confState },
    limits: { segmentSize: 64 * 1024, freeSpaceMin: 0 },
  }
  await t.rejects(openNodeStorage({ ...options, limits: {} }), {
    code: 'DISK_FULL',
    message: /needs 67108864 bytes on its disk/,
  })
  const storage = await openNodeStorage(options)
  const acknowledged: Entry[] = []
  let refused: unknown
  while (refused === undefined) {
    const entries = entriesOf(acknowledged.length + 1, 10, 1, 300)
    await storage.log.append({ entries }).then(
      () => acknowledged.push(...entries),
      (error: unknown) => {
        refused = error
      },
    )
  }
  t.match(refused, { code: 'DISK_FULL' })
  t.ok(acknowledged.length > 1000, `${acknowledged.length} entries`)
  await storage.log.append({ hardState: hard(3, 2, acknowledged.length) })
  await storage.close()
  execFileSync('mount', ['-o', 'remount,size=4m', data])
  const again = await openNodeStorage(options)
  t.same(allEntries(again), acknowledged)
  t.same(again.log.hardState, hard(3, 2, acknowledged.length))
  await again.log.append({ entries: entriesOf(acknowledged.length + 1, 10, 3, 300) })
  await again.close()
})
