// Needs: time

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { testSeed } from '@tranca/tool/random'
import * as fc from 'fast-check'
import t from 'tap'
import { diskStores } from '../src/disk-stores.ts'
import { StorageError } from '../src/errors.ts'
import {
  type BackupHead,
  backupBytes,
  MemoryDisk,
  readBackup,
  readDirectory,
  restoreDirectory,
  systemDisk,
  writeBackup,
} from '../src/index.ts'
import { allEntries, confState, directory, entriesOf, hard, openOn, powerCycle, withFolder } from './kit.ts'

const path = 'backups/erp.tranca'
const seed = { seed: testSeed() }

/** A member's directory with a checkpoint at 4 and entries up to 9, and the pieces of its backup. */
async function member(disk: MemoryDisk) {
  const storage = await openOn(disk)
  await storage.log.append({ hardState: hard(2, 1, 0), entries: entriesOf(1, 9, 2) })
  const rows = Array.from({ length: 40 }, (_, at) => ({
    key: `k/${at}`,
    value: { at, text: 'x'.repeat(at) },
  }))
  await storage.checkpoint(rows, { index: 4, term: 2, confState })
  const entries = allEntries(storage).filter(({ index }) => index > 4)
  const snapshot = await storage.openSnapshot()
  const head: BackupHead = {
    clusterId: 'erp',
    incarnation: '1-c0ffee',
    nodeId: '1',
    nodeName: 'n1',
    software: '0.1.0',
    takenMs: 1_795_262_400_000,
    checkpoint: snapshot.meta,
    index: 9,
    term: 2,
  }
  return { storage, rows, entries, head, bytes: () => backupBytes(head, snapshot, entries) }
}

async function whole(pieces: AsyncIterable<Buffer>): Promise<Buffer> {
  const all: Buffer[] = []
  for await (const piece of pieces) all.push(piece)
  return Buffer.concat(all)
}

async function* inPieces(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let from = 0; from < bytes.length; from += size) yield bytes.subarray(from, from + size)
}

async function codeOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'ok',
    (error: unknown) => (error instanceof StorageError ? error.code : String(error)),
  )
}

await t.test('a backup holds the checkpoint and the entries after it', async (t) => {
  const disk = new MemoryDisk()
  const { rows, entries, head, bytes } = await member(disk)
  await disk.makeDirectory('backups')
  const written = await writeBackup(disk, path, bytes())
  t.same(written.head, head)
  t.equal(written.size, await disk.size(path))
  const contents = await readBackup(disk, path)
  t.same(contents.head, head)
  const byKey = (a: { key: string }, b: { key: string }) => (a.key < b.key ? -1 : 1)
  t.same([...contents.rows].sort(byKey), [...rows].sort(byKey))
  t.same(contents.entries, entries)
  t.same(await disk.list('backups'), ['erp.tranca'], 'nothing else is left')

  t.equal(await codeOf(writeBackup(disk, path, bytes())), 'BACKUP_EXISTS', 'a good one is not overwritten')
  powerCycle(disk)
  t.same((await readBackup(disk, path)).head, head, 'its bytes and its name are durable')
})

await t.test('it may come in pieces of any size', async () => {
  const { head, bytes } = await member(new MemoryDisk())
  const all = await whole(bytes())
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: all.length }), async (size) => {
      const disk = new MemoryDisk()
      await writeBackup(disk, 'one', inPieces(all, size))
      return (await readBackup(disk, 'one')).head.index === head.index
    }),
    { ...seed, numRuns: 30 },
  )
})

await t.test('any changed byte and any cut is refused, when it is written and when it is read', async (t) => {
  const { bytes } = await member(new MemoryDisk())
  const good = await whole(bytes())
  const disk = new MemoryDisk()
  const verdicts = new Set<string>()
  for (let at = 0; at < good.length; at++) {
    const bad = Buffer.from(good)
    bad[at] = bad[at]! ^ (1 << (at % 8))
    disk.plant('bad', bad)
    verdicts.add(await codeOf(readBackup(disk, 'bad')))
    disk.plant('bad', good.subarray(0, at))
    verdicts.add(await codeOf(readBackup(disk, 'bad')))
  }
  disk.plant('bad', Buffer.concat([good, Buffer.from([0])]))
  verdicts.add(await codeOf(readBackup(disk, 'bad')))
  // The version's own four bytes are another format to a reader.
  t.same([...verdicts].sort(), ['BACKUP_DAMAGED', 'UNKNOWN_VERSION'])

  for (let at = 0; at < good.length; at += 7) {
    const bad = Buffer.from(good)
    bad[at] = bad[at]! ^ 0xff
    t.not(await codeOf(writeBackup(disk, 'new', inPieces(bad, 100))), 'ok')
    if ((await disk.exists('new')) || (await disk.exists('new.part'))) t.fail(`byte ${at} leaves a file`)
  }
})

await t.test('what the disk changes is noticed before the backup has its name', async (t) => {
  const { bytes } = await member(new MemoryDisk())
  const disk = new MemoryDisk()
  disk.before = ({ operation, path: at }) => {
    const file = operation === 'sync' && at === 'new.part' ? disk.files().get(at) : undefined
    if (file === undefined) return
    file[400] = file[400]! ^ 1
    disk.plant(at, file)
  }
  t.equal(await codeOf(writeBackup(disk, 'new', bytes())), 'BACKUP_DAMAGED')
  t.notOk(await disk.exists('new'))
})

await t.test('a full disk leaves nothing behind', async (t) => {
  const { bytes } = await member(new MemoryDisk())
  const size = (await whole(bytes())).length
  for (const capacity of [0, 100, size - 1]) {
    const disk = new MemoryDisk({ capacity })
    t.equal(await codeOf(writeBackup(disk, 'new', bytes())), 'DISK_FULL')
    t.same([...disk.files().keys()], [])
  }
})

const skip =
  process.platform === 'win32' && 'Windows has no such modes; the folder of the service has an access list'
await t.test('a backup can be read by its owner alone', { skip }, async (t) => {
  const { bytes } = await member(new MemoryDisk())
  await withFolder(async (folder) => {
    await writeBackup(systemDisk(folder), 'new', bytes())
    t.equal((await stat(join(folder, 'new'))).mode & 0o777, 0o600)
  })
})

const meta = { index: 10, term: 1_000_002, confState: { ...confState, voters: [1], learners: [2, 3] } }
const rows = [{ key: 'x', value: 'restored' }]

function restoreOn(disk: MemoryDisk) {
  const limits = { segmentSize: 4096 }
  return restoreDirectory({
    directory,
    clusterId: 'erp',
    nodeId: '1',
    disk,
    stores: diskStores(disk),
    limits,
    rows,
    meta,
  })
}

await t.test('a restored directory begins with the state given, and the old one is kept', async (t) => {
  const disk = new MemoryDisk()
  const { storage } = await member(disk)
  t.equal(await codeOf(restoreOn(disk)), 'LOCKED', 'not under a running node')
  await storage.close()
  t.same(await restoreOn(disk), { setAside: `${directory}.before-restore-1` })
  t.same(await restoreOn(disk), { setAside: `${directory}.before-restore-2` }, 'twice')

  const kept = await readDirectory(disk, `${directory}.before-restore-1`, diskStores(disk))
  t.equal(kept.entries.at(-1)?.index, 9)
  const now = await openOn(disk)
  t.same(now.rows, rows)
  t.same([now.log.lastIndex(), now.log.hardState.term], [10, 1_000_002], 'no election goes back behind it')
  t.same(now.meta.confState.learners, [2, 3])
  await now.log.append({ hardState: hard(1_000_003, 1, 10), entries: entriesOf(11, 1, 1_000_003) })
  await now.close()
})

await t.test('a restore that fails leaves everything as it was', async (t) => {
  const other = new MemoryDisk()
  await (await openOn(other, { clusterId: 'production' })).close()
  t.equal(
    await codeOf(restoreOn(other)),
    'WRONG_CLUSTER',
    'the configuration of a test system names its data',
  )

  const disk = new MemoryDisk()
  const { storage } = await member(disk)
  await storage.close()
  const names = [...disk.files().keys()]
  for (const from of [directory, `${directory}.restored`]) {
    disk.before = ({ operation, path }) => {
      if (operation === 'rename' && path === from) throw new StorageError('IO', `${from}: busy`)
    }
    t.equal(await codeOf(restoreOn(disk)), 'IO', from)
    t.same([...disk.files().keys()].sort(), names.sort(), 'no start can find the new state later')
  }

  disk.before = undefined
  let started: Awaited<ReturnType<typeof openOn>> | undefined
  const rename = disk.rename.bind(disk)
  disk.rename = async (from, to) => {
    started ??= await openOn(disk)
    return rename(from, to)
  }
  t.equal(await codeOf(restoreOn(disk)), 'LOCKED', 'a node that was started meanwhile keeps its directory')
  await started?.close()
})

await t.test('a crash in a restore leaves the old state or the new one', async (t) => {
  const found = new Set<string>()
  for (const fixed of [undefined, directory]) {
    for (let crashAt = 1; ; crashAt++) {
      const disk = new MemoryDisk()
      const { storage } = await member(disk)
      await storage.close()
      disk.fixed = fixed
      disk.crashAt = disk.mutations + crashAt
      const code = await codeOf(restoreOn(disk))
      powerCycle(disk)
      const opened = await openOn(disk)
      found.add(opened.rows.length === 1 ? 'new' : opened.log.lastIndex() === 9 ? 'old' : 'neither')
      await opened.close()
      const remains = (await disk.list(directory)).filter((name) => /new$|unfinished$/.test(name))
      t.same(remains, [], `crash at ${crashAt}`)
      if (code === 'ok') break
    }
  }
  t.same([...found].sort(), ['new', 'old'])
})
