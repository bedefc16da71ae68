import t from 'tap'
import type { OpenBackup } from '../src/recovery/backup.ts'
import { BackupHandler } from '../src/recovery/backup-handler.ts'
import { VirtualClock } from './virtual-clock.ts'

await t.test('whoever asks for a new backup, but not for its first piece, holds up nobody', async (t) => {
  let open = 0
  let ids = 0
  const handler = new BackupHandler({
    open: async () => {
      open++
      async function* bytes() {
        yield Buffer.from('all')
      }
      return { head: {}, bytes: bytes(), close: async () => void open-- } as unknown as OpenBackup
    },
    clock: new VirtualClock(),
    newId: () => String(++ids),
  })
  for (let piece = 1; piece < 5; piece++) {
    t.match(await handler.read({ op: 'backup.read', backup: '', piece }), { cause: 'unknownBackup' })
  }
  t.equal(open, 0)
  t.match(await handler.read({ op: 'backup.read', backup: '', piece: 0 }), {
    ok: true,
    value: { isLast: true },
  })
  await handler.close()
  t.equal(open, 0)
})

await t.test('a backup that was read to its end makes room for the next one', async (t) => {
  let [ids, size] = [0, 3]
  const handler = new BackupHandler({
    open: async () => {
      async function* bytes() {
        yield Buffer.alloc(size)
      }
      return { head: {}, bytes: bytes(), close: async () => {} } as unknown as OpenBackup
    },
    clock: new VirtualClock(),
    newId: () => String(++ids),
  })
  const begin = async () => {
    const result = await handler.read({ op: 'backup.read', backup: '', piece: 0 })
    return result.ok ? result.value.isLast : result.cause
  }
  t.strictSame([await begin(), await begin(), await begin()], [true, true, true])
  size = 2 ** 21
  t.strictSame([await begin(), await begin(), await begin()], [false, false, 'busy'])
  await handler.close()
})
