import { setImmediate } from 'node:timers/promises'
import { backupBytes, MemoryDisk } from '@tranca/storage'
import { pino } from 'pino'
import t from 'tap'
import { limits } from '../src/limits.ts'
import { BackupSchedule } from '../src/recovery/backup-schedule.ts'
import { VirtualClock } from './virtual-clock.ts'

const hourMs = 3_600_000

function scheduleOn(disk: MemoryDisk, clock: VirtualClock, keep = 2, incarnation = () => '1-c0ffee') {
  let index = 10
  const open = async () => {
    const confState = { voters: [1], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
    const checkpoint = { index: ++index, term: 1, confState, sum: 0, rows: 0, digest: '0'.repeat(32) }
    const head = {
      clusterId: 'erp',
      incarnation: incarnation(),
      nodeId: '1',
      nodeName: 'n1',
      software: '0',
      takenMs: clock.wallMs(),
      checkpoint,
      index,
      term: 1,
    }
    const snapshot = { meta: checkpoint, async *chunks() {}, close: async () => {} }
    return { head, bytes: backupBytes(head, snapshot, []), close: async () => {} }
  }
  const config = { directory: 'backups', everyHours: 24, keep }
  const logger = pino({ level: 'silent' })
  return new BackupSchedule({ config, cluster: 'erp', name: 'n1', open, incarnation, disk, clock, logger })
}

/** Time passes, and what it has begun comes to its end. */
async function pass(clock: VirtualClock, ms: number): Promise<void> {
  clock.advance(ms)
  for (let turn = 0; turn < 50; turn++) await setImmediate()
}

await t.test('a backup is written soon, then every so many hours, and the last ones are kept', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  disk.plant('backups/other.tranca', Buffer.from('of somebody else'))
  const schedule = scheduleOn(disk, clock)
  schedule.start()
  await pass(clock, 0)
  await pass(clock, 0)
  t.equal(schedule.lastMs, undefined)
  await pass(clock, hourMs)
  const first = schedule.lastMs!
  t.ok(first > 0)
  await pass(clock, 12 * hourMs)
  t.equal(schedule.lastMs, first, 'not before it is due')
  for (let day = 0; day < 3; day++) await pass(clock, 24 * hourMs)
  const names = (await disk.list('backups')).filter((name) => name.startsWith('erp-n1-'))
  t.equal(names.length, 2)
  t.match(names[1], /^erp-n1-\d{8}T\d{6}Z-i14\.tranca$/)
  t.ok(await disk.exists('backups/other.tranca'), 'nothing else is removed')
  t.equal(schedule.warning, undefined)
  await schedule.stop()

  const next = scheduleOn(disk, clock)
  next.start()
  await pass(clock, 0)
  t.equal(next.lastMs, schedule.lastMs! - (schedule.lastMs! % 1000), 'a restart remembers, by the names')
  await next.stop()
})

await t.test('a backup from before a restore does not count, and a new one comes soon', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  let incarnation = '1-c0ffee'
  const schedule = scheduleOn(disk, clock, 2, () => incarnation)
  schedule.start()
  await pass(clock, 0)
  await pass(clock, hourMs)
  const before = schedule.lastMs!
  incarnation = '2-beef'
  await schedule.check()
  t.equal(schedule.lastMs, undefined)
  await pass(clock, limits.backupPauseMs)
  await schedule.check()
  t.ok(schedule.lastMs! > before)
  await schedule.stop()
})

await t.test('the backups of an earlier cluster are never deleted', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  let incarnation = '1-c0ffee'
  const schedule = scheduleOn(disk, clock, 2, () => incarnation)
  schedule.start()
  await pass(clock, 0)
  for (let day = 0; day < 3; day++) await pass(clock, 24 * hourMs)
  const earlier = await disk.list('backups')
  t.equal(earlier.length, 2)
  incarnation = '1-beef'
  for (let day = 0; day < 5; day++) await pass(clock, 24 * hourMs)
  const names = await disk.list('backups')
  t.same(names.slice(0, 2), earlier)
  t.equal(names.length, 4, 'the new cluster keeps two of its own')
  await schedule.stop()
})

await t.test('after a clock that was ahead, the new backups stay and the old ones go', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  for (const day of [1, 2]) disk.plant(`backups/erp-n1-2999010${day}T000000Z-i${day}.tranca`, Buffer.from(''))
  const schedule = scheduleOn(disk, clock)
  schedule.start()
  await pass(clock, 0)
  t.equal(schedule.lastMs, undefined)
  for (let day = 0; day < 4; day++) await pass(clock, 24 * hourMs)
  t.notOk((await disk.list('backups')).some((name) => name.includes('2999')))
  t.equal((await disk.list('backups')).length, 2)
  await schedule.stop()
})

await t.test('a disk that takes nothing is warned of at the first failure', async (t) => {
  const [disk, clock] = [new MemoryDisk({ capacity: 10 }), new VirtualClock()]
  const schedule = scheduleOn(disk, clock)
  schedule.start()
  await pass(clock, 0)
  await pass(clock, hourMs)
  t.ok(schedule.failures > 0)
  const warning = String(schedule.warning)
  t.match(warning, /^the last backup could not be written to backups: .*the disk is full/)
  for (let hour = 0; hour < 50; hour++) await pass(clock, hourMs)
  t.equal(String(schedule.warning), warning, 'it is the same trouble at each attempt')
  disk.capacity = 1_000_000
  await pass(clock, hourMs)
  t.equal(schedule.warning, undefined)
  await schedule.stop()
})

await t.test('a backup counts only while it is there and can be read', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  const schedule = scheduleOn(disk, clock)
  schedule.start()
  await pass(clock, 0)
  await pass(clock, hourMs)
  const first = schedule.lastMs
  await pass(clock, 24 * hourMs)
  const second = schedule.lastMs
  await schedule.check()
  t.equal(schedule.lastMs, second)
  const [older, newer] = (await disk.list('backups')).map((name) => `backups/${name}`)
  disk.plant(newer!, (await disk.read(newer!)).subarray(0, -1))
  await schedule.check()
  t.equal(schedule.lastMs, first, 'the newest one is cut short')
  await disk.remove(older!)
  await schedule.check()
  t.equal(schedule.lastMs, undefined, 'the other one is gone')
  await pass(clock, limits.backupPauseMs)
  t.ok(schedule.lastMs! > second!, 'a new one is written soon')

  disk.read = () => new Promise(() => {})
  const checked = schedule.check()
  await pass(clock, limits.backupHangsMs + 1)
  await checked
  t.equal(schedule.lastMs, undefined, 'the drive hangs')
  await pass(clock, 0)
  await schedule.stop()
})

await t.test('a last backup that is too old is warned of', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  disk.open = () => new Promise(() => {})
  const schedule = scheduleOn(disk, clock)
  schedule.start()
  await pass(clock, 0)
  await pass(clock, 47 * hourMs)
  t.equal(schedule.warning, undefined)
  await pass(clock, 3 * hourMs)
  t.equal(String(schedule.warning), 'no backup has been written to backups for 50 h')
})

await t.test('a stop waits for no drive that hangs, and what it left is removed later', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  const schedule = scheduleOn(disk, clock)
  let isHanging = true
  const open = disk.open.bind(disk)
  disk.open = async (path, options) => {
    const file = await open(path, options)
    const write = () => new Promise<void>(() => {})
    return isHanging ? { write, sync: () => file.sync(), close: () => file.close() } : file
  }
  schedule.start()
  await pass(clock, 0)
  await pass(clock, hourMs)
  let isStopped = false
  const stopped = schedule.stop().then(() => {
    isStopped = true
  })
  await pass(clock, 0)
  t.notOk(isStopped, 'it may still come to its end')
  await pass(clock, limits.backupStopMs)
  await stopped
  isHanging = false
  t.match(await disk.list('backups'), [/\.part$/])

  const next = scheduleOn(disk, clock)
  next.start()
  await pass(clock, 0)
  await pass(clock, hourMs)
  t.match(await disk.list('backups'), [/\.tranca$/])
  await next.stop()
})

await t.test('a directory that cannot be read, or keeps what is old, stops nothing', async (t) => {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  disk.plant('backups/other.tranca', Buffer.from('of somebody else'))
  const forbidden = new Set(['list', 'remove'])
  disk.before = ({ operation, path }) => {
    if (forbidden.has(operation) && !path.endsWith('.part')) throw new Error(`${path}: permission denied`)
  }
  const schedule = scheduleOn(disk, clock, 1)
  schedule.start()
  await pass(clock, 0)
  forbidden.delete('list')
  for (let day = 0; day < 3; day++) await pass(clock, 24 * hourMs)
  t.equal(schedule.failures, 0)
  const count = (await disk.list('backups')).length
  for (let hour = 0; hour < 20; hour++) await pass(clock, hourMs)
  t.equal((await disk.list('backups')).length, count, 'the next one comes when it is due')
  t.ok(count > 2)
  await schedule.stop()
})
