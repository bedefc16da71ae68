import type { Reader } from '@tranca/client/internal'
import t from 'tap'
import { Context } from '../src/context.ts'
import { collectFor } from '../src/lists.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

async function progressOf(rows: number, isTTY: boolean): Promise<string> {
  const io = memoryIo()
  const context = new Context({ ...io, stderr: { ...io.stderr, isTTY } }, new Texts('en'), {
    addresses: '127.0.0.1:1',
  })
  const reader = { request: async () => ({ sessions: Array(rows).fill({}) }) } as unknown as Reader
  await collectFor(context)(reader, { op: 'session.list' }, 'sessions')
  return io.err()
}

await t.test('only a terminal sees the progress of a long list, and the line is cleared', async (t) => {
  t.match(await progressOf(25_000, true), /^\r10000 rows read…\r20000 rows read…\r {16}\r$/)
  t.equal(await progressOf(25_000, false), '')
  t.equal(await progressOf(900, true), '')
})
