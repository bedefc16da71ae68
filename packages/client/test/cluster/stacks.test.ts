// Needs: databases, stacks
// Numbers in the transactions of the real Prisma, Drizzle, Kysely, TypeORM, postgres.js and MikroORM, through a connector.
// ../stacks has the applications.

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Connector, checkDatabase, type Draw, type Draws, type Numbers } from '@tranca/client'
import type { Fault } from '@tranca/testbed/erp/careless/cases'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import t from 'tap'
import {
  adaptersOf,
  buildApplications,
  fail,
  folder,
  home,
  openErp,
  run,
  type Stack,
  startCluster,
} from './stack-site.ts'
import { testTypeOrm } from './typeorm-cases.ts'

t.setTimeout(600_000)

const applications = await buildApplications()
const [postgres, mariadb, cluster] = await Promise.all([Postgres.open(), MariaDb.open(), startCluster()])
const other = new Connector({ addresses: cluster.addresses, namespace: 'other' })
t.teardown(() => Promise.all([other.close(), postgres.close(), mariadb.close(), cluster.close()]))
let made = 0

for (const [engine, server] of Object.entries({ postgresql: postgres, mariadb })) {
  for (const [name, open] of Object.entries<(...args: unknown[]) => Promise<Stack>>({
    ...applications.stacks[engine],
    ...applications.adapted[engine],
  })) {
    await t.test(`${name} on ${engine}`, async (t) => {
      const { tranca, proxy, sequence, settled, address } = await openErp(t, server, cluster)
      const stack = await open(tranca, address)
      const { numbers, insert, raw, nested } = stack
      t.teardown(async () => {
        numbers.close()
        await stack.close()
      })
      const store = async (handle: object, draw: Draw) => insert(handle, (await draw(sequence)).text)

      const lines: string[] = []
      t.equal(await checkDatabase(stack.pool, (line) => lines.push(line)), true, lines.join('\n'))

      await Promise.all(Array.from({ length: 4 }, () => numbers.transaction(store)))
      t.strictSame(await settled(), ['01,02,03,04', 0], 'more users than connections')

      await t.rejects(
        numbers.transaction((handle, draw) => store(handle, draw).then(fail)),
        RangeError,
      )
      t.strictSame(await settled(), ['01,02,03,04', 1], 'a rollback returns the number')

      await numbers.transaction(async (handle, draw) => {
        await nested(handle, (inner) => store(inner, draw))
        await t.rejects(
          nested(handle, (inner) => store(inner, draw).then(fail)),
          RangeError,
        )
      }, stack.serializable)
      const stored = '01,02,03,04,05'
      t.strictSame(await settled(), [stored, 1], 'a savepoint takes back only its own number')

      let [late, tasks] = [() => Promise.resolve<unknown>(undefined), [] as Promise<unknown>[]]
      const outlived = numbers.transaction(async (handle, draw) => {
        const { text } = await draw(sequence)
        late = async () => insert(handle, text)
        tasks = ['a', 'b', 'c'].map(async (letter) => insert(handle, text + letter))
        // This task goes on while the ROLLBACK is on its way.
        tasks.push(Promise.allSettled(tasks).then(late))
        await Promise.all([...tasks, fail()])
      })
      await t.rejects(outlived, RangeError)
      await Promise.allSettled(tasks)
      await t.rejects(late())
      t.strictSame(await settled(), [stored, 1], 'a task that outlives the work stores nothing')

      await t.rejects(
        numbers.transaction(() => numbers.transaction(store)),
        { code: 'nestedTransaction' },
      )
      await t.rejects(numbers.draw(stack.pool, sequence), { code: 'notInTransaction' })
      const type = name.endsWith('adapter for postgres.js') ? 'function' : 'object'
      await t.rejects(
        numbers.transaction((handle, draw) => draw(handle as never, sequence as never)),
        { code: 'invalid', message: new RegExp(`^sequence: ${type}: expected`) },
      )

      await server.query('ALTER TABLE tranca_numbers RENAME TO dropped', address.database)
      await t.rejects(numbers.transaction(store), {
        code: 'database',
        message: /finds no table tranca_numbers/,
      })
      t.strictSame(await settled(), [stored, 1], 'a draw that finds no table returns its number')
      await server.query('ALTER TABLE dropped RENAME TO tranca_numbers', address.database)

      await stack.own((handle) => t.rejects(tranca.numbers(handle), { code: 'invalid' }))

      let drawn: Awaited<ReturnType<Numbers['draw']>> | undefined
      await stack.own(async (handle) => {
        drawn = await numbers.draw(handle, sequence)
        await insert(handle, drawn.text)
        await drawn.verify()
      })
      t.equal(await drawn!.settle({ committed: true }), 'confirmed', "the framework's own transaction")

      const lost = once(tranca, 'lost')
      await other.request({ op: 'session.end', session: (await tranca.session()).id!, reason: 'a test' })
      await lost
      await numbers.transaction(store)
      t.strictSame(await settled(), [`${stored},06,07`, 0], 'the numbers go on in the next session')

      const kill =
        server === postgres ? 'SELECT pg_terminate_backend(pg_backend_pid())' : 'KILL CONNECTION_ID()'
      const goOn = async (handle: object, draw: Draw) => {
        const { text } = await draw(sequence)
        await raw(handle, kill).catch(() => undefined)
        for (const letter of 'abc') await insert(handle, text + letter).catch(() => undefined)
      }
      await t.rejects(
        numbers.transaction((handle, draw) => {
          tasks = [goOn(handle, draw)]
          return tasks[0]!
        }),
      )
      await tasks[0]
      t.strictSame(await settled(), [`${stored},06,07`, 1], 'work that goes on after its connection broke')

      const forget = async () => {
        await server.query("DELETE FROM invoice WHERE number = '09'", address.database)
        await server.query("DELETE FROM tranca_numbers WHERE serial_no = '09'", address.database)
      }
      const withFault = (fault: Fault) =>
        proxy.play({ id: ++made, steps: [] } as never, { fault, forget }, async ({ id }) => {
          await numbers.transaction(async (handle, draw) => {
            await raw(handle, `DELETE FROM invoice WHERE 0 = 1 /* act ${id} */`)
            await store(handle, draw)
          })
          return undefined as never
        })
      await t.rejects(withFault('commitLost'))
      t.strictSame(await settled(), [`${stored},06,07`, 1], 'a COMMIT that did not arrive')
      await t.rejects(withFault('answerLost'))
      t.strictSame(await settled(), [`${stored},06,07,08`, 0], 'a COMMIT without an answer')
      await withFault('failover')
      t.strictSame(await settled(), [`${stored},06,07,08`, 0], 'a COMMIT that succeeded, and was lost')

      const bill = async (handle: object, draw: Draws) => {
        for (const { text } of await draw.many(sequence, 3)) await insert(handle, text)
      }
      await t.rejects(
        numbers.transaction((handle, draw) => bill(handle, draw).then(fail)),
        RangeError,
      )
      t.strictSame(await settled(), [`${stored},06,07,08`, 3], 'many numbers return together')
      await numbers.transaction(bill)
      t.strictSame(await settled(), [`${stored},06,07,08,10,11,12`, 0], 'and are committed together')

      if (server !== mariadb) return
      await server.query('CREATE TABLE receipt (number varchar(9)) ENGINE = MyISAM', address.database)
      if (name === 'Prisma') {
        // On MySQL, Prisma cannot read the warning, and the time of the table's last change decides.
        await delay(5_000)
        await t.rejects(
          numbers.transaction((handle, draw) => store(handle, draw).then(fail)),
          RangeError,
        )
        t.equal((await settled())[1], 1, 'a number returns although an idle table cannot roll back')
      }
      await t.rejects(
        numbers.transaction(async (handle, draw) => {
          await raw(handle, `INSERT INTO receipt VALUES ('${(await draw(sequence)).text}')`)
          await fail()
        }),
        RangeError,
      )
      t.strictSame(
        (await sequence.inDoubt()).map(({ value, document }) => [value, document]),
        [['13', 'transactionLost']],
        'a number whose document outlives the rollback stays in doubt',
      )
    })
  }
}

await t.test('a program that has an adapter can still pass callbacks', async (t) => {
  const { tranca, sequence, settled, address } = await openErp(t, postgres, cluster)
  const open = applications.adapted.postgresql["The manual's adapter for postgres.js"]
  const { numbers, close }: Stack = await open(tranca, address)
  const pool = postgres.pool({ database: address.database })
  const connection = await pool.connect()
  t.teardown(async () => {
    numbers.close()
    connection.release()
    await Promise.all([close(), pool.end()])
  })
  const query = (sql: string) => connection.query(sql)
  const insert = (text: string) => query(`INSERT INTO invoice VALUES ('${text}')`)
  await numbers.transaction(query, async (draw) => insert((await draw(sequence)).text))
  await query('BEGIN')
  const number = await numbers.draw(query, sequence)
  await insert(number.text)
  await number.verify()
  await query('COMMIT')
  await number.settle({ committed: true })
  t.strictSame(await settled(), ['01,02', 0])
})

await t.test('the Portuguese manual prints the same adapters', async (t) => {
  t.strictSame(adaptersOf('docs/pt-BR/frameworks.md'), adaptersOf())
})

await testTypeOrm(t, postgres, mariadb, cluster)

await t.test('an adapter of the application works, and a single connection is refused', async (t) => {
  const { tranca, sequence, settled, address } = await openErp(t, postgres, cluster)
  await applications.ownAdapter(tranca, address, async (draw: Draw) => (await draw(sequence)).text)
  t.strictSame(await settled(), ['01', 0])
  await t.rejects(tranca.numbers(applications.singleConnection(address)), { code: 'invalid' })
})

await t.test('a DataSource that is not initialized is named', async (t) => {
  await t.rejects(other.numbers(applications.newDataSource()), {
    code: 'invalid',
    message: /not initialized/,
  })
})

await t.test('drizzle-kit push keeps the table, with the setting of the docs', async (t) => {
  const { tranca, sequence, address } = await openErp(t, postgres, cluster)
  await applications.ownAdapter(tranca, address, async (draw: Draw) => (await draw(sequence)).text)
  const [setting] = /tablesFilter: [^`]*/.exec(readFileSync(join(home, 'docs/frameworks.md'), 'utf8'))!
  const credentials = JSON.stringify({ ...address, ssl: false })
  const config = `export default { dialect: 'postgresql', schema: 'schema.ts', dbCredentials: ${credentials}, ${setting} }`
  writeFileSync(join(folder, 'drizzle.config.ts'), config)
  writeFileSync(join(folder, 'schema.ts'), 'export {}')
  await run('node_modules/drizzle-kit/bin.cjs', 'push', '--force')
  const tables = "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"
  t.strictSame(await postgres.query(tables, address.database), [{ tablename: 'tranca_numbers' }])
})
