import type { DutyRequest } from '@tranca/protocol'
import { pino } from 'pino'
import t from 'tap'
import { heapBytesOf } from '../src/environment/heap-size.ts'
import { Heaps } from '../src/members/heaps.ts'
import type { NodeContext } from '../src/parts/context.ts'

const MIB = 2 ** 20

t.test('the heap is the old generation', async (t) => {
  const mibOf = (limit: number, flags: string[] = []) => heapBytesOf({ flags, limitBytes: limit * MIB }) / MIB
  t.equal(mibOf(176, ['--max-old-space-size=128']), 128)
  t.equal(mibOf(320, ['--max-old-space-size=256', '--max_old_space_size=128']), 128, 'the last counts')
  t.equal(mibOf(4_192), 4_096)
  t.equal(mibOf(4_480, ['--max-semi-space-size=128']), 4_096)
  t.equal(mibOf(2_144, ['--max-old-space-size=8192']), 2_048, 'a flag that V8 has not read')
  t.ok(heapBytesOf() > 0)
})

t.test('the leader writes the smallest heap once, and raises it only when all are heard', async (t) => {
  const ledger = { heapBytes: undefined as number | undefined }
  const proposed: DutyRequest[] = []
  const replica = {
    isServing: true,
    leadership: {},
    proposeFirst: (duty: DutyRequest) => proposed.push(duty) > 0,
  }
  const heaps = new Heaps({
    config: { id: 1 },
    environment: { heapBytes: 500 },
    ledger: () => ledger,
    logger: pino({ level: 'silent' }),
    members: { all: () => [1, 2, 3].map((id) => ({ id, name: `n${id}` })) },
    replica: () => replica,
  } as unknown as NodeContext)
  const written = () => {
    heaps.tick()
    heaps.tick()
    return proposed.splice(0).map((duty) => {
      if (duty.op === 'memory.measured') ledger.heapBytes = duty.heapBytes
      heaps.applied(duty)
      return ledger.heapBytes
    })
  }
  t.strictSame(written(), [500])
  t.strictSame(written(), [])
  heaps.heard({ id: 2, heapBytes: 200 })
  t.strictSame(written(), [200])
  t.strictSame(heaps.membersWith(200), ['n2'])
  heaps.heard({ id: 2, heapBytes: 400 })
  t.strictSame(written(), [], 'n3 may have the smallest')
  heaps.heard({ id: 3 })
  t.strictSame(written(), [400])

  heaps.heard({ id: 3, heapBytes: 100 })
  heaps.tick()
  proposed.length = 0
  heaps.serving()
  t.strictSame(written(), [100], 'a proposal of an earlier term may be lost')
})
