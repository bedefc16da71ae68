// Numbers inside the database transaction, against a cluster and PostgreSQL.
import { readFileSync } from 'node:fs'
import { Postgres } from '@tranca/bench/postgres'
import { connect } from '@tranca/client'
import t from 'tap'
import { Connection } from './advpl/database.ts'
import { ApplicationServer } from './advpl/server.ts'
import type { BuiltIn } from './advpl/thread.ts'
import { readProgram } from './advpl/tree.ts'
import { source, startCluster } from './kit.ts'

t.setTimeout(800_000)

const { cluster, gateway } = await startCluster(t)
const postgres = await Postgres.open()
t.teardown(() => postgres.close())
await postgres.query('CREATE TABLE orders (number CHAR(6) PRIMARY KEY)')
const session = await connect({ addresses: cluster.addresses, namespace: 'erp', client: 'test' })
t.teardown(() => session.close())

/** An order in steps, so that a test can stop between them. */
const program = readProgram(`${source}
User Function Open()
    Local cNumber := ""
    Begin Transaction
    cNumber := U_TrDraw("SC5", "C5_NUM")
    If !Empty(cNumber)
        TCSqlExec("INSERT INTO orders VALUES ('" + cNumber + "')")
    EndIf
Return cNumber

User Function Close(lCommit)
    If !lCommit
        DisarmTransaction()
    EndIf
    End Transaction
Return Nil
`)
const server = new ApplicationServer(program, gateway.url, { isRough: true })

async function start(
  user: string,
  on = server,
  wrap = (own: Connection['functions']): Record<string, BuiltIn> => own,
) {
  const connection = await Connection.open(postgres.address)
  t.teardown(() => connection.close())
  return Object.assign(on.thread(user, { functions: wrap(connection.functions) }), { connection })
}

const [ana, settler] = [await start('Ana'), await start('settler')]
const counter = { namespace: 'erp', name: 'SC5.C5_NUM', scope: { company: '01', branch: '0101' } }
const stateOf = async (value: string) =>
  (await session.request({ op: 'sequence.lookup', ...counter, value })).state

async function order(lCommit = true) {
  const number = await ana.run('U_Open')
  await ana.run('U_Close', lCommit)
  return `${number} ${await ana.run('U_TrSettle')} ${await stateOf(String(number))}`
}

await t.test('a draw needs a transaction and the table', async (t) => {
  t.equal(await ana.run('U_TrDraw', 'SC5', 'C5_NUM'), '')
  t.match(await ana.run('U_TrError'), 'transacao aberta')
  t.equal(await ana.run('U_Open'), '')
  t.match(await ana.run('U_TrError'), 'inicie o job U_TrSettler')
  await ana.run('U_Close', false)
  const other = await start('settler')
  t.strictSame(await Promise.all([settler.run('U_TrSettleDoubts'), other.run('U_TrSettleDoubts')]), [
    true,
    true,
  ])
})

await t.test('a committed number is confirmed, and one that is rolled back returns', async (t) => {
  t.equal(await order(), '000001 true confirmed')
  t.equal(await order(false), '000002 true free')
  t.equal(await ana.run('U_Open'), '000002')
  t.equal(await ana.run('U_TrSettle'), false, 'not inside the transaction')
  await ana.run('U_Close', true)
  t.equal(await ana.run('U_TrSettle'), true)
  t.equal(await stateOf('000002'), 'confirmed')
})

await t.test('the settler decides for threads that die or freeze', async (t) => {
  const [committed, dead, frozen] = [await start('a'), await start('b'), await start('c')]
  const numbers: string[] = []
  for (const thread of [committed, dead, frozen]) {
    numbers.push(String(await thread.run('U_Open')))
    // What the keeper does for a thread that is gone.
    await thread.run('U_TrLogoff')
  }
  await committed.run('U_Close', true)
  await dead.connection.close()
  const states = async () => {
    t.equal(await settler.run('U_TrSettleDoubts'), true)
    return Promise.all(numbers.map(stateOf))
  }
  t.strictSame(await states(), ['confirmed', 'free', 'inDoubt'], 'an open transaction may still commit')
  await frozen.run('U_Close', true)
  t.strictSame(await states(), ['confirmed', 'free', 'confirmed'])
  t.equal(await frozen.run('U_TrSettle'), true, 'the settler was quicker')
  t.equal(await order(), '000004 true confirmed')
})

await t.test('a thread that wakes after the settler cannot use its number', async (t) => {
  const late = await start('late', server, (own) => ({
    ...own,
    async tcsqlexec(sql: never) {
      await late.run('U_TrLogoff')
      await settler.run('U_TrSettleDoubts')
      return own.tcsqlexec!(sql)
    },
  }))
  t.equal(await late.run('U_Open'), '')
  t.match(await late.run('U_TrError'), 'duplicate key')
  await late.run('U_Close', false)
  t.equal(await late.run('U_TrSettle'), true)
  t.equal(await order(), '000006 true confirmed')
})

await t.test('a number that the database has already is skipped', async (t) => {
  await postgres.query(`INSERT INTO orders VALUES ('000007');
    INSERT INTO tranca_numbers SELECT counter, '000007', 1, 0, reserved_ms FROM tranca_numbers WHERE serial_no = '000001'`)
  t.equal(await order(), '000008 true confirmed')
  t.equal(await stateOf('000007'), 'confirmed')
  const orders = await postgres.query<{ number: string }>('SELECT number FROM orders ORDER BY 1')
  t.strictSame(
    orders.map(({ number }) => Number(number)),
    [1, 2, 3, 4, 5, 6, 7, 8],
  )
})

await t.test(
  'the job prunes old rows, and keeps the largest number and the aborted reservations',
  async (t) => {
    await postgres.query("UPDATE tranca_numbers SET reserved_ms = 1 WHERE serial_no <> '000005'")
    let rounds = 0
    const job = await start('job', server, (own) => ({
      ...own,
      killapp: () => rounds++ > 1,
      tclink: () => 0,
      tcunlink: () => true,
    }))
    await job.run('U_TrSettler')
    const rows = await postgres.query<{ row: string }>(
      "SELECT serial_no || CASE WHEN aborted = 0 THEN '' ELSE ' aborted' END AS row FROM tranca_numbers ORDER BY 1",
    )
    t.strictSame(
      rows.map(({ row }) => row),
      ['#', '000002 aborted', '000004 aborted', '000005', '000006 aborted', '000008'],
    )
  },
)

for (const [at, page] of ['README.md', 'README.pt-BR.md'].entries()) {
  await t.test(`the example of ${page}`, async (t) => {
    const [, example] =
      /```advpl\n([\s\S]*?)```/.exec(readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8')) ?? []
    const thread = await start(
      'Ana',
      new ApplicationServer(readProgram(`${source}\n${example}`), gateway.url),
    )
    const number = String(9 + at).padStart(6, '0')
    t.equal(await thread.run('U_Pedido'), number)
    t.equal(await stateOf(number), 'confirmed')
  })
}
