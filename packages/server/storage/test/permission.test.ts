import t from 'tap'
import { diskStores } from '../src/disk-stores.ts'
import { StorageError, StorageRefusal } from '../src/errors.ts'
import { MemoryDisk } from '../src/memory-disk.ts'
import { permissionRefusal } from '../src/permission.ts'
import { verifyDirectory } from '../src/verify.ts'
import { directory, openOn } from './kit.ts'

t.test('what a user may not do is not called damage, and the remedy is no repair', async (t) => {
  const lock = new Error('IO error: /data/ledger-1/LOCK: Permission denied')
  const found = [
    new StorageError('LEDGER_DAMAGED', '/data/ledger-1 cannot be opened', {
      cause: new Error('Database failed to open', { cause: lock }),
    }),
    new StorageError('IO', "/data/superblock: EACCES: permission denied, open '/data/superblock'", {
      cause: Object.assign(new Error("EACCES: permission denied, open '/data/superblock'"), {
        code: 'EACCES',
      }),
    }),
  ].map((error) => permissionRefusal(error, '/data'))
  t.match(found, [
    { code: 'NOT_PERMITTED', place: { file: '/data/ledger-1/LOCK' } },
    { code: 'NOT_PERMITTED', place: { file: '/data/superblock' } },
  ])
  for (const refusal of found) {
    t.match(refusal!.message, /user .+ may not read or write /)
    t.match(refusal!.message, process.platform === 'win32' ? /tranca service install/ : /chown -R .+ \/data/)
    t.notMatch(refusal!.message, /set the directory aside/)
  }
})

t.test('whoever may not read a directory, or has no room for a copy of it, finds no damage', async (t) => {
  const disk = new MemoryDisk()
  await (await openOn(disk)).close()
  for (const place of ['superblock', 'log', 'ledger-1']) {
    disk.before = ({ path }) => {
      if (!path.startsWith(`${directory}/${place}`)) return
      const cause = Object.assign(new Error(`EACCES: permission denied, open '${path}'`), { code: 'EACCES' })
      throw new StorageError('IO', cause.message, { cause })
    }
    await t.rejects(verifyDirectory(disk, directory, diskStores(disk)), {
      code: 'NOT_PERMITTED',
      message: process.platform === 'win32' ? /as administrator/ : /Run this command as root/,
    })
  }
  disk.before = undefined
  const full = Object.assign(new Error('ENOSPC: no space left on device, cp'), { code: 'ENOSPC' })
  const stores = { ...diskStores(disk), inspect: () => Promise.reject(full) }
  await t.rejects(verifyDirectory(disk, directory, stores), full)
})

t.test('a read-only file system is named', async (t) => {
  const error = Object.assign(new Error("EROFS: read-only file system, open '/data/superblock'"), {
    code: 'EROFS',
  })
  t.match(permissionRefusal(error, '/data')?.message, /read-only \(file \/data\/superblock\)\. Mount it/)
})

t.test('any other trouble stays what it is', async (t) => {
  t.equal(permissionRefusal(new Error('no such thing'), '/data'), undefined)
  t.equal(
    permissionRefusal(new StorageRefusal('LOG_DAMAGED', 'permission denied, as a text'), '/data'),
    undefined,
  )
})
