// The numbers of dead processes get their turn while callers keep the queue full.
import t from 'tap'
import { SettleQueue } from '../src/database/settle-queue.ts'
import { systemClock } from '../src/internal.ts'
import type { Reservation } from '../src/numbers/sequence.ts'

const STATEMENT_MS = 5
const CALLERS = 500
const DOUBTS = 100

function numberOf(counter: string, id: number): Reservation {
  const row = { counter, reservedMs: 0 }
  return { id, value: String(id), row, sequence: {}, companions: [], confirm: async () => undefined } as never
}

t.test('each batch settles numbers of both kinds', async (t) => {
  const batches: Set<string>[] = []
  let nowMs = 0
  const queue = new SettleQueue({
    caller: { within: (answer: Promise<unknown>) => answer },
    clock: { ...systemClock, now: () => nowMs },
    source: { background: (batch: (lease: object) => Promise<void>) => batch({ isPool: true }) },
    table: {
      id: 7,
      dialect: { server: '' },
      guard: async () => batches.push(new Set()),
      async decide(_: unknown, { counter }: { counter: string }) {
        nowMs += STATEMENT_MS
        batches.at(-1)!.add(counter)
        return 'used'
      },
    },
    onError: t.error,
  } as never)
  const hooks = { isDue: () => true, onError: t.error }
  const results = await Promise.all([
    ...Array.from({ length: CALLERS }, (_, id) => queue.add(numberOf('living', id), false)),
    ...Array.from({ length: DOUBTS }, (_, id) => queue.addDoubt(numberOf('dead', id), hooks)),
  ])
  t.strictSame(new Set(results), new Set(['confirmed']))
  const withDoubts = batches.slice(0, batches.findLastIndex((batch) => batch.has('dead')) + 1)
  t.ok(withDoubts.length > 1, 'the doubts need several batches')
  t.strictSame(new Set(withDoubts.map((batch) => [...batch].join())), new Set(['dead,living']))
})

t.test('only a check that nothing but the cluster has asked for may be left to another client', async (t) => {
  const causes: unknown[] = []
  const done = async (): Promise<void> => undefined
  const queue = new SettleQueue({
    caller: { within: (answer: Promise<unknown>) => answer },
    clock: systemClock,
    source: { background: (batch: (lease: object) => Promise<void>) => batch({ isPool: true }) },
    table: { id: 7, dialect: { server: '' }, guard: done, refresh: done, decide: async () => 'aborted' },
    check: { run: async (_table: unknown, _connection: unknown, cause: unknown) => causes.push(cause) },
    onError: t.error,
  } as never)
  await queue.check(true)
  await Promise.all([queue.check(true), queue.check(false)])
  const doubt = { ...numberOf('dead', 1), rollback: done } as never
  await Promise.all([queue.addDoubt(doubt, { isDue: () => true, onError: t.error }), queue.check(true)])
  t.strictSame(causes, ['turn', undefined, undefined])
})
