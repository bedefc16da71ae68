// Needs: time
import { basename, join } from 'node:path'
import t from 'tap'
import { posixNames, windowsNames } from '../src/durable-names.ts'
import { StorageError } from '../src/errors.ts'
import { openNodeStorage } from '../src/open-node-storage.ts'
import { resetForRejoin } from '../src/rejoin.ts'
import { systemDisk } from '../src/system-disk.ts'

t.test('a write has ended when it resolves, on a thread or in the process', async (t) => {
  const disk = systemDisk(t.testdir())
  await disk.preallocate('log', 256 * 1024)
  const file = await disk.open('log', { durable: true })
  const long = Buffer.alloc(100_000, 3)
  await file.write(Buffer.from('thread'), 0)
  await file.write(Buffer.from('process'), 100, true)
  await file.write(long, 1_000, true)
  const bytes = await disk.read('log')
  t.equal(bytes.toString('utf8', 0, 6), 'thread')
  t.equal(bytes.toString('utf8', 100, 107), 'process')
  t.ok(bytes.subarray(1_000, 101_000).equals(long), 'too large to hold up the process')
  t.equal(bytes[101_000], 0)
  await file.close()
})

t.test('a write that fails rejects, and throws nothing', async (t) => {
  const disk = systemDisk(t.testdir())
  await disk.preallocate('log', 4_096)
  const file = await disk.open('log', { durable: true })
  await file.close()
  for (const mayBlock of [false, true]) {
    const failed = file.write(Buffer.from('late'), 0, mayBlock)
    await t.rejects(failed, StorageError)
  }
})

const systems = { posix: posixNames, windows: windowsNames }
for (const [system, names] of Object.entries(systems)) {
  // Windows itself refuses to sync a folder.
  const skip = process.platform === 'win32' && system === 'posix'
  t.test(
    `a directory is made, used, replaced and opened again with the rules of ${system}`,
    { skip },
    async (t) => {
      const root = t.testdir()
      const disk = systemDisk(root, names)
      // LevelDB takes paths from the process.
      const place = { directory: join(root, 'a', 'n1'), clusterId: 'erp', nodeId: '1', disk }
      const first = await openNodeStorage(place)
      await first.log.append({ hardState: { term: 3, vote: 1, commit: 0 } })
      await first.close()
      const again = await openNodeStorage(place)
      t.equal(again.log.hardState.term, 3)
      await again.close()
      const { setAside } = await resetForRejoin(place)
      const empty = await openNodeStorage(place)
      t.match(empty, { rejoining: true, starts: 3 })
      await empty.close()
      if (process.platform !== 'win32')
        t.same(await disk.list('a'), ['n1', basename(setAside!)], 'nothing else is left behind')
    },
  )
}

t.test(
  'a directory that is a link to another disk stays there',
  { skip: process.platform === 'win32' },
  async (t) => {
    const root = t.testdir({ large: {}, data: t.fixture('symlink', 'large') })
    const place = { directory: join(root, 'data'), clusterId: 'erp', nodeId: '1', disk: systemDisk(root) }
    await (await openNodeStorage(place)).close()
    t.same(await resetForRejoin(place), { setAside: join(root, 'data/damaged-1'), starts: 1 })
    t.match(await place.disk.list('large'), ['damaged-1', 'ledger-1', 'log', 'superblock'])
    const again = await openNodeStorage(place)
    t.match(again, { rejoining: true, starts: 2 })
    await again.close()
    t.equal(await place.disk.isFixed('/proc'), process.platform === 'linux', 'a disk is mounted there')
    t.equal(await place.disk.isFixed('large'), false)
  },
)

t.test('on Windows a file that another program has open is renamed a moment later', async (t) => {
  const root = t.testdir({ a: '' })
  const held = { ...windowsNames, passing: ['ENOENT'] }
  const disk = systemDisk(root, held)
  const renamed = disk.rename('b', 'c')
  await disk.rename('a', 'b')
  await renamed
  t.same(await disk.list('.'), ['c'])
  await t.rejects(systemDisk(root, posixNames).rename('a', 'b'), { code: 'NOT_FOUND' })
})
