// Needs: kit, databases
// Numbers inside the database transaction, against a cluster, PostgreSQL, and MariaDB at the level of DBAccess.
import { connect } from '@tranca/client'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import { type Manual, todaysManual, tryOldSample } from '@tranca/tool/last-manual'
import t, { type Test } from 'tap'
import { Connection, type Engine } from './advpl/database.ts'
import { ApplicationServer } from './advpl/server.ts'
import type { BuiltIn } from './advpl/thread.ts'
import { readProgram } from './advpl/tree.ts'
import { withDialects } from './contract.ts'
import { startCluster } from './kit.ts'
import { source } from './source.ts'

t.setTimeout(800_000)

const { cluster, gateway, installKey, commands } = await startCluster(t)
// Install a license key, because the example in the README takes a license.
await installKey()

await t.test('the dialects are up to date: npm run contract -w @tranca/client-advpl', async (t) => {
  t.equal(source, withDialects(source))
})

/** An order in steps, so that a test can stop between them. */
const program = readProgram(`${source}
User Function Open()
    Local cNumber := ""
    Begin Transaction
    cNumber := U_TrDraw("ZA1", "ZA1_NUM")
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

await t.test('PostgreSQL', async (t) => draws(t, 'postgresql', await Postgres.open()))
await t.test('MariaDB at READ UNCOMMITTED', async (t) =>
  draws(t, 'mariadb', await MariaDb.open({ 'transaction-isolation': 'READ-UNCOMMITTED' })),
)

async function draws(t: Test, engine: Engine, database: Postgres | MariaDb): Promise<void> {
  t.teardown(() => database.close())
  const query = (sql: string) => database.query<object>(sql) as Promise<Record<string, string>[]>
  await query('CREATE TABLE orders (number CHAR(6) PRIMARY KEY)')
  const namespace = engine
  const session = await connect({ addresses: cluster.addresses, namespace, client: 'test' })
  t.teardown(() => session.close())
  const server = new ApplicationServer(program, gateway.url, { namespace, isRough: true })

  async function start(
    user: string,
    on = server,
    wrap = (own: Connection['functions']): Record<string, BuiltIn> => own,
  ) {
    const connection = await Connection.open(engine, database.address)
    t.teardown(() => connection.close())
    return Object.assign(on.thread(user, { functions: wrap(connection.functions) }), { connection })
  }

  const [ana, settler] = [await start('Ana'), await start('settler')]
  const counter = { namespace, name: 'ZA1.ZA1_NUM', scope: { company: '01', branch: '0101' } }
  const stateOf = async (value: string) =>
    (await session.request({ op: 'sequence.lookup', ...counter, value })).state

  async function order(lCommit = true) {
    const number = await ana.run('U_Open')
    await ana.run('U_Close', lCommit)
    return `${number} ${await ana.run('U_TrSettle')} ${await stateOf(String(number))}`
  }

  await t.test('a draw needs a transaction and the table', async (t) => {
    t.equal(await ana.run('U_TrDraw', 'ZA1', 'ZA1_NUM'), '')
    t.match(await ana.run('U_TrError'), 'transacao aberta')
    t.equal(await ana.run('U_Open'), '')
    t.match(await ana.run('U_TrError'), 'inicie o job U_TrSettler')
    await ana.run('U_Close', false)
    // The settler creates the table in whatever language the database speaks.
    const inGerman = () =>
      start('settler', server, (own) => ({ ...own, tcsqlerror: () => 'existiert nicht' }))
    const [one, other] = [await inGerman(), await inGerman()]
    t.strictSame(await Promise.all([one.run('U_TrSettleDoubts'), other.run('U_TrSettleDoubts')]), [
      true,
      true,
    ])
  })

  await t.test('a table that cannot be read is not called missing', async (t) => {
    for (const [message, code] of [
      ['could not serialize access due to read/write dependencies among transactions', 'database'],
      ['permission denied for table tranca_numbers', 'database'],
      ['Lock wait timeout exceeded; try restarting transaction', 'database'],
      ['relação "tranca_numbers" não existe', 'noTable'],
      ["Nome de objeto 'tranca_numbers' inválido.", 'noTable'],
    ] as const) {
      const thread = await start('rui', server, (own) => ({
        ...own,
        tcsqltoarr: (...given) => (String(given[0]).includes('#catalog') ? -19 : own.tcsqltoarr!(...given)),
        tcsqlerror: () => message,
      }))
      t.equal(await thread.run('U_Open'), '')
      t.equal(await thread.run('U_TrCode'), code, message)
      t.match(await thread.run('U_TrError'), message)
      await thread.connection.close()
    }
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
    let isAsleep = true
    const late = await start('late', server, (own) => ({
      ...own,
      async tcsqlexec(sql: never) {
        if (isAsleep) {
          await late.run('U_TrLogoff')
          await settler.run('U_TrSettleDoubts')
        }
        isAsleep = false
        return own.tcsqlexec!(sql)
      },
    }))
    t.equal(await late.run('U_Open'), '000006', 'with a new reservation')
    const rows = await query("SELECT aborted FROM tranca_numbers WHERE serial_no = '000006' AND aborted > 0")
    t.equal(rows.length, 1, 'the first one is shut out')
    await late.run('U_Close', true)
    t.equal(await late.run('U_TrSettle'), true)
    t.equal(await stateOf('000006'), 'confirmed')
  })

  await t.test('a number that the database has already is skipped', async (t) => {
    await query("INSERT INTO orders VALUES ('000007')")
    await query(
      `INSERT INTO tranca_numbers SELECT counter, '000007', 1, 0, reserved_ms FROM tranca_numbers WHERE serial_no = '000001'`,
    )
    t.equal(await order(), '000008 true confirmed')
    t.equal(await stateOf('000007'), 'confirmed')
    const orders = await query('SELECT number FROM orders ORDER BY 1')
    t.strictSame(
      orders.map(({ number }) => Number(number)),
      [1, 2, 3, 4, 5, 6, 7, 8],
    )
  })

  await t.test(
    'the job prunes old rows, and keeps the largest number and the aborted reservations',
    async (t) => {
      // Its check counts the rows that are about to look old. Otherwise the cluster would miss them.
      t.equal(await order(false), '000009 true free')
      await query("UPDATE tranca_numbers SET reserved_ms = 1 WHERE serial_no <> '000005'")
      await query('CREATE TABLE old_rows AS SELECT * FROM tranca_numbers')
      let rounds = 0
      const job = await start('job', server, (own) => ({
        ...own,
        killapp: () => rounds++ > 1,
        tclink: () => 0,
        tcunlink: () => true,
      }))
      await job.run('U_TrSettler')
      const rows = await query(
        "SELECT CONCAT(serial_no, CASE WHEN aborted = 0 THEN '' ELSE ' aborted' END) AS line FROM tranca_numbers " +
          "WHERE counter NOT LIKE '#%' ORDER BY 1",
      )
      t.strictSame(
        rows.map(({ line }) => line),
        ['000004 aborted', '000005', '000008'],
      )
      // For the cluster they are of today, so it would take the table for emptied.
      await query(
        "INSERT INTO tranca_numbers SELECT * FROM old_rows WHERE counter NOT LIKE '#%' EXCEPT SELECT * FROM tranca_numbers",
      )
    },
  )

  const exampleOf = (manual: Manual, page = 'README.md') =>
    /```advpl\n(.*?)```/s.exec(manual(`packages/client-advpl/${page}`))?.[1]
  async function tryExample(t: Test, example: string | undefined, expected: RegExp): Promise<void> {
    const program = readProgram(`${source}\n${example}`)
    const thread = await start('Ana', new ApplicationServer(program, gateway.url, { namespace }))
    const number = await thread.run('U_Faturar', '000017')
    t.match(number, expected)
    t.equal(await stateOf(String(number)), 'confirmed')
    t.equal(await thread.run('U_TrHasLock', 'pedido/000017'), false)
    t.equal(await thread.run('U_TrLogoff'), true)
  }
  await t.test('the examples of the READMEs', async (t) => {
    await tryExample(t, exampleOf(todaysManual), /^000009$/)
    await tryExample(t, exampleOf(todaysManual, 'README.pt-BR.md'), /^000010$/)
  })

  await t.test(
    'a transaction that has ended in the middle is noticed, and its number is not given away',
    async (t) => {
      t.equal(await ana.run('U_Open'), '000011')
      t.equal(await ana.run('U_TrVerify'), true)
      await ana.run('TCSqlExec', 'ROLLBACK')
      t.equal(await ana.run('U_TrVerify'), false)
      t.equal(await ana.run('U_TrCode'), 'transactionLost')
      await ana.run('U_Close', false)
      await ana.run('U_TrSettle')
      await settler.run('U_TrSettleDoubts')
      t.equal(await stateOf('000011'), 'inDoubt')
    },
  )

  await t.test('a transaction of the framework that the connection does not have is refused', async (t) => {
    const thread = await start('rui', server, (own) => ({ ...own, intransact: () => true }))
    t.equal(await thread.run('U_TrDraw', 'ZA1', 'ZA1_NUM'), '')
    t.equal(await thread.run('U_TrCode'), 'notInTransaction')
    await thread.run('U_TrLogoff')
    await settler.run('U_TrSettleDoubts')
    t.equal(await stateOf('000012'), 'free')
  })

  await t.test('the check passes, and leaves no row', async (t) => {
    t.equal(await ana.run('U_TrCheckDb'), true)
    t.match(server.console.join('\n'), new RegExp(`^dialect ${engine}, .*(\nok +\\w+){10}$`))
    t.strictSame(await query("SELECT counter FROM tranca_numbers WHERE counter LIKE '#check%'"), [])
  })

  await t.test('a copy is refused until somebody says what it is', async (t) => {
    await query("UPDATE tranca_numbers SET serial_no = 'original' WHERE counter = '#catalog'")
    t.equal(await ana.run('U_Open'), '')
    t.equal(await ana.run('U_TrCode'), 'databaseCopied')
    await ana.run('U_Close', false)
    t.equal(await settler.run('U_TrSettleDoubts'), false)
    await query(/DELETE [^)]*\)/.exec(String(await settler.run('U_TrError')))![0])
    t.equal(await order(), '000012 true confirmed')
  })

  await t.test('a commit that another client could not prove is confirmed by its row', async (t) => {
    const asked = { owner: 'job', name: 'unproven', scope: counter.scope }
    const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
    const [found] = await query("SELECT reservation FROM tranca_numbers WHERE counter = '#database'")
    const states = []
    for (const hasRow of [true, false]) {
      const database = Number(found!.reservation)
      const { value, id, row } = await session.request({ op: 'sequence.reserve', ...asked, spec, database })
      const values = `'${row!.counter}', '${value}', ${id}, 0, ${row!.reservedMs}`
      if (hasRow) await query(`INSERT INTO tranca_numbers VALUES (${values})`)
      await session.request({ op: 'sequence.depart', ...asked, value, id, document: 'commitUnproven' })
      t.equal(await settler.run('U_TrSettleDoubts'), true)
      states.push(
        (await session.request({ op: 'sequence.lookup', ...counter, name: asked.name, value })).state,
      )
    }
    t.strictSame(states, ['confirmed', 'inDoubt'])
  })

  await t.test('after a loss, only a thread that knows of its rollback returns a number', async (t) => {
    let isAway = false
    const knowing = await start('eva', server, (own) => ({
      ...own,
      tcsqltoarr: (...given) => (isAway ? -19 : own.tcsqltoarr!(...given)),
    }))
    t.strictSame([await ana.run('U_Open'), await knowing.run('U_Open')], ['000013', '000014'])
    await ana.run('U_Close', false)
    await knowing.run('U_Close', false)
    await query("DELETE FROM tranca_numbers WHERE counter LIKE '#mark%'")
    t.equal(await ana.run('U_TrSettle'), false)
    t.equal(await ana.run('U_TrCode'), 'inDoubt')
    isAway = true
    t.equal(await knowing.run('U_TrSettle', false), false)
    isAway = false
    t.equal(await knowing.run('U_TrSettle'), true, 'the next call tries again')
    t.strictSame([await stateOf('000013'), await stateOf('000014')], ['inDoubt', 'free'])
  })

  await t.test('a lock and a draw make four commands', async (t) => {
    const thread = await start('Bia', new ApplicationServer(program, gateway.url, { namespace }))
    const request = async () => {
      const before = await commands()
      t.equal(await thread.run('U_TrLockByName', 'order', true, true), true)
      await thread.run('U_Open')
      await thread.run('U_Close', true)
      t.equal(await thread.run('U_TrSettle'), true)
      t.equal(await thread.run('U_TrUnLockByName', 'order', true, true), true)
      return (await commands()) - before
    }
    // The first request also opens the session.
    await request()
    t.equal(await request(), 4)
  })

  await tryOldSample(t, 'advpl-readme', exampleOf, (t, example) => tryExample(t, example, /^\d{6}$/))
}
