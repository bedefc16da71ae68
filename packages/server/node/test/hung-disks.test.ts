import { pino } from 'pino'
import t from 'tap'
import { limits } from '../src/limits.ts'
import { HungDisks } from '../src/members/hung-disks.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { FrameKind } from '../src/peers/frames.ts'

const heartbeatMs = 100

function leader() {
  const writes = { begun: 0, finished: 0 }
  const reported: number[] = []
  const context = {
    config: { id: 1, data: '/d', timing: { heartbeatMs } },
    logger: pino({ level: 'silent' }),
    members: { all: () => [{ id: 1 }, { id: 2 }] },
    replica: () => ({ writes, isServing: true, proposeTime: () => ++writes.begun }),
  } as unknown as NodeContext
  const disks = new HungDisks(context, (member) => void reported.push(member))
  const pass = (ms: number) => {
    for (let tick = 0; tick < ms / heartbeatMs; tick++) disks.tick()
  }
  return { disks, pass, reported, writes }
}

t.test('an examination finds the disk of an idle cluster that hangs', async (t) => {
  const { disks, pass, reported, writes } = leader()
  disks.examine()
  t.equal(writes.begun, 0, 'it has only just started')
  pass(limits.diskIdleMs)
  disks.examine()
  disks.examine()
  t.equal(writes.begun, 1)
  pass(limits.diskHangsMs - heartbeatMs)
  t.strictSame([disks.hungMs(1), reported], [undefined, []])
  t.strictSame(disks.examine(), { writeWaitMs: limits.diskHangsMs - heartbeatMs })
  pass(heartbeatMs)
  t.strictSame([disks.hungMs(1), reported], [limits.diskHangsMs, [2]])
  t.match(String(disks.complaints()[0]), 'the disk of /d hangs')
  writes.finished++
  pass(heartbeatMs)
  t.strictSame(disks.complaints(), [])
})

t.test('what another member says of its disk holds for a while, and must be a duration', async (t) => {
  const { disks, pass } = leader()
  const hear = (ms: number) => {
    const words = Buffer.alloc(8)
    words.writeDoubleBE(ms)
    disks.messages.get(FrameKind.diskHangs)!(2, words)
  }
  t.equal(disks.hungMs(2), undefined)
  hear(16_000)
  pass(2_000)
  t.equal(disks.hungMs(2), 16_000)
  pass(2_000)
  t.equal(disks.hungMs(2), undefined)
  for (const ms of [-1, 0.5, Number.NaN]) t.throws(() => hear(ms), RangeError)
})
