import t from 'tap'
import type { Adapter } from '../src/database/adapter.ts'
import { Source } from '../src/database/source.ts'

const notCallable = () => Promise.reject(new Error('the handle was called'))

/** A source whose adapter answers each statement with the handle that it got. */
function sourceWith(handle: unknown): Source {
  const adapter: Adapter = {
    run: async (_, transaction) => transaction,
    transaction: (work) => work(handle),
  }
  return new Source(adapter, 'pool')
}

await t.test(
  "a handle from an adapter's transaction goes to its run, also if it is a function",
  async (t) => {
    const source = sourceWith(notCallable)
    const got = await source.hold((lease) =>
      lease.transaction!((handle) => source.connectionOf(handle).run('SELECT 1'), {}),
    )
    t.equal(got, notCallable)
  },
)

await t.test('a transaction of postgres.js that the program began goes to run', async (t) => {
  const handle = Object.assign(() => notCallable(), { unsafe: notCallable })
  t.equal(await sourceWith({}).connectionOfDraw(handle).run('SELECT 1'), handle)
})

await t.test('a callback is called, also beside an adapter and if it has properties', async (t) => {
  const plain = async (sql: string) => sql
  const spy = Object.assign(async (sql: string) => sql, { mockClear: () => undefined })
  for (const callback of [plain, spy])
    t.equal(await sourceWith({}).connectionOfDraw(callback).run('SELECT 1'), 'SELECT 1')
})
