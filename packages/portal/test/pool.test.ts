import { type AddressInfo, createServer, type Socket } from 'node:net'
import { Kysely, PostgresDialect, sql } from 'kysely'
import t, { type Test } from 'tap'
import { openPool } from '../src/store/pool.ts'

/** AuthenticationOk, and ReadyForQuery. */
const welcome = Buffer.from('5200000008000000005a0000000549', 'hex')

/** A server that says nothing, or nothing after its welcome. */
async function silentServer(t: Test, limits: Parameters<typeof openPool>[1], greeting?: Buffer) {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined))
    socket.once('data', () => greeting && socket.write(greeting))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const connectionString = `postgres://tranca@127.0.0.1:${(server.address() as AddressInfo).port}/tranca`
  const db = new Kysely({ dialect: new PostgresDialect({ pool: openPool({ connectionString }, limits) }) })
  t.teardown(async () => {
    await db.destroy()
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return { db, sockets }
}

await t.test('a server that accepts and says nothing is reported', async (t) => {
  const { db } = await silentServer(t, { connectMs: 100, queryMs: 60_000 })
  const message = 'PostgreSQL gave no connection within 0.1 s'
  await t.rejects(sql`select 1`.execute(db), { code: 'STORE', message })
})

await t.test('a connection that fell silent is reported, and never used again', async (t) => {
  const { db, sockets } = await silentServer(t, { connectMs: 60_000, queryMs: 100 }, welcome)
  const expected = { code: 'STORE', message: 'PostgreSQL did not answer within 0.1 s' }
  await t.rejects(
    db.transaction().execute((tx) => sql`select 1`.execute(tx)),
    expected,
  )
  await t.rejects(sql`select 1`.execute(db), expected)
  t.equal(sockets.length, 2)
})
