import t from 'tap'
import { delayQueries } from '../src/database/query-queue.ts'

/** A client that refuses a query while the library's read runs, as pg 9 does. */
class Client {
  readonly sent: unknown[] = []
  isBusy = true

  query(config: unknown, ..._rest: unknown[]): unknown {
    if (this.isBusy) throw new Error('a query is running')
    this.sent.push(config)
    return Promise.resolve(config)
  }
}

for (const fails of [false, true]) {
  await t.test(
    `queries wait for a read that ${fails ? 'fails' : 'succeeds'}, and keep their order`,
    async (t) => {
      const client = new Client()
      const read = Promise.withResolvers<string>()
      const result = delayQueries(client, read.promise).catch(() => 'failed')
      const cursor = { submit() {} }
      const first = client.query('BEGIN')
      t.equal(client.query(cursor), cursor)
      t.equal(
        client.query('SELECT 1', () => {}),
        undefined,
      )
      client.isBusy = false
      t.strictSame(client.sent, [])
      if (fails) read.reject(new Error('broken'))
      else read.resolve('rows')
      t.equal(await result, fails ? 'failed' : 'rows')
      t.strictSame([client.sent, await first], [['BEGIN', cursor, 'SELECT 1'], 'BEGIN'])
      t.notOk(Object.hasOwn(client, 'query'), 'the client is as it was')
    },
  )
}
