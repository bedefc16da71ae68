// Needs: time
import t from 'tap'
import { diskStores } from '../src/disk-stores.ts'
import { MemoryDisk } from '../src/memory-disk.ts'
import { resetForRejoin } from '../src/rejoin.ts'
import { restoreDirectory } from '../src/restore-directory.ts'
import { confState, directory, entriesOf, openOn, powerCycle, tiny } from './kit.ts'

const options = (disk: MemoryDisk) => {
  return { directory, clusterId: 'erp', nodeId: '1', disk, stores: diskStores(disk), limits: tiny }
}

const ways = {
  repair: (disk: MemoryDisk) => resetForRejoin(options(disk)),
  restore: (disk: MemoryDisk) =>
    restoreDirectory({
      ...options(disk),
      rows: [{ key: 'x', value: 'restored' }],
      meta: { index: 10, term: 5, confState },
    }),
}

/** A member that has started twice and holds nine entries. */
async function member(): Promise<MemoryDisk> {
  const disk = new MemoryDisk()
  await (await openOn(disk)).close()
  const storage = await openOn(disk)
  await storage.log.append({ entries: entriesOf(1, 9, 1) })
  await storage.close()
  return disk
}

/** Whether it came to its end before the power failed. */
function isWhole(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  )
}

/** What a start finds. */
async function foundOn(disk: MemoryDisk): Promise<string> {
  const storage = await openOn(disk)
  const { log, rejoining, rows, starts } = storage
  await storage.close()
  if (rows.length === 1) return 'restore'
  if (rejoining && starts > 2) return 'repair'
  return log.lastIndex() === 9 ? 'old' : 'nothing'
}

for (const [name, replace] of Object.entries(ways)) {
  await t.test(`a ${name} that two crashes interrupt is there after all`, async (t) => {
    const seen = new Set<string>()
    let pairs = 0
    for (let first = 1, isOver = false; !isOver; first++) {
      const disk = await member()
      disk.crashAt = disk.mutations + first
      isOver = await isWhole(replace(disk))
      powerCycle(disk)
      // Only one moment is of interest: the old one has another name already, and the new one does not have its own yet.
      if (await disk.exists(directory)) continue
      // The disk has kept the last changes of names, or has lost them.
      for (const fraction of [0.1, 0.6]) {
        for (let second = 1, isDone = false; !isDone; second++, pairs++) {
          const copy = disk.clone({ random: () => fraction })
          copy.crashAt = copy.mutations + second
          isDone = await isWhole(replace(copy))
          powerCycle(copy)
          seen.add(await foundOn(copy))
        }
      }
    }
    t.ok(pairs > 5, `${pairs} pairs`)
    t.same([...seen], [name])
  })
}

await t.test('a restored directory that never got its place is not taken later', async (t) => {
  let count = 0
  for (let call = 1, isOver = false; !isOver; call++) {
    const disk = await member()
    disk.crashAt = disk.mutations + call
    isOver = await isWhole(ways.restore(disk))
    powerCycle(disk)
    if ((await foundOn(disk)) !== 'old') continue
    count++
    // Years later somebody takes the directory away, so that the member begins anew.
    await disk.rename(directory, 'away')
    t.equal(await foundOn(disk), 'nothing', `crash at ${call}`)
  }
  t.ok(count > 5, `${count} crashes`)
})
