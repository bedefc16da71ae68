// Needs: postgres, curl
// The pages "Connect an ERP" and "The table tranca_numbers", as a reader tries them, and the contract of the calls that they teach.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Connector, MemoryConnector } from '@tranca/client'
import { openPlan } from '@tranca/dev-cluster'
import { Postgres } from '@tranca/testbed/postgres'
import { type Manual, todaysManual, trySample } from '@tranca/tool/last-manual'
import t, { type Test } from 'tap'
import { testContract } from '../connector-contract.ts'

t.setTimeout(600_000)

const root = fileURLToPath(new URL('../../../../../', import.meta.url))

function blocksOf(page: string, language: string, manual = todaysManual): string[] {
  const text = manual(`docs/${page}`)
  return [...text.matchAll(new RegExp(`\`\`\`${language}\\n(.*?)\`\`\``, 'gs'))].map(([, block]) => block!)
}

/** An empty database, and an empty `tranca dev`. */
async function openPlace(t: Test) {
  const postgres = await Postgres.open()
  t.teardown(() => postgres.close())
  const directory = t.testdir()
  await openPlan({ directory, members: 1, fresh: false, ports: 'free', hosts: undefined })
  const args = [
    `${root}packages/cli/bin/tranca.js`,
    'dev',
    '--dir',
    directory,
    '--hardlock',
    'soft',
    '-o',
    'json',
  ]
  const dev = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(dev, 'close')
  t.teardown(async () => {
    dev.kill('SIGINT')
    await ended
  })
  let said = ''
  for await (const text of dev.stdout.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    said += text
    if (said.endsWith('}\n')) break
  }
  const { http, addresses } = JSON.parse(said) as { http: string; addresses: string[] }

  async function run(command: string, ...words: string[]): Promise<string> {
    const env = { ...process.env, ...postgres.env }
    return (await promisify(execFile)(command, words, { cwd: `${root}packages/client`, env })).stdout
  }
  return { postgres, http, addresses, run }
}

// Today's samples share one place. A sample of the last release gets its own.
const shared = await openPlace(t)
const placeOf = (t: Test, isOld: boolean) => (isOld ? openPlace(t) : shared)

/** The samples of two other pages are inserted before the last block of the guide, which closes the connections. */
function guideOf(manual: Manual): string {
  const guide = blocksOf('connect-an-erp.md', 'js', manual)
  const [ownTransaction] = blocksOf('other-calls.md', 'js', manual)
  const further = [...blocksOf('concepts.md', 'js', manual), ownTransaction]
  return [...guide.slice(0, -1), ...further, guide.at(-1)].join('')
}

await trySample(t, 'connect-an-erp', guideOf, async (t, program, isOld) => {
  const { postgres, addresses, run } = await placeOf(t, isOld)
  const here = program.replace(/addresses = \[.*\]/, `addresses = ${JSON.stringify(addresses)}`)
  const printed = await run(process.execPath, '--input-type=module', '--eval', here)
  const shown = [...program.matchAll(/^\/\/ (.*)$/gm)].map(([, line]) => line)
  t.equal(shown.length, 6)
  t.strictSame(printed.trimEnd().split('\n'), shown)
  t.strictSame(await postgres.query('SELECT number FROM invoice'), [{ number: '000000001' }])
  if (isOld) return
  const other = here.replace("branch = '0101'", "branch = '0102'").replaceAll('471', '571')
  t.match(
    await run(process.execPath, '--input-type=module', '--eval', other),
    /^invoice 0{8}1 0{8}1$/m,
    'a second branch begins at 1',
  )
})

const ownerOf = (manual: Manual) => blocksOf('other-calls.md', 'js', manual)[1]

await trySample(t, 'owner', ownerOf, async (t, program, isOld) => {
  const { addresses, run } = await placeOf(t, isOld)
  const here = program.replace(/addresses = \[.*\]/, `addresses = ${JSON.stringify(addresses)}`)
  const printed = await run(process.execPath, '--input-type=module', '--eval', here)
  t.equal(printed, 'held true true\n')
  t.ok(program.endsWith(`// ${printed}`))
})

const recipeOf = (manual: Manual) => ({
  table: blocksOf('numbers-table.md', 'sql', manual)[0],
  recipe: blocksOf('numbers-table.md', 'sh', manual).join(''),
})

// The recipe for HTTP settles the numbers of a program that dies.
await trySample(t, 'numbers-over-http', recipeOf, async (t, { table, recipe }, isOld) => {
  const { postgres, http, run } = await placeOf(t, isOld)
  await postgres.query(`DROP TABLE IF EXISTS tranca_numbers, invoice;
    CREATE TABLE invoice (number text PRIMARY KEY); ${table}`)
  const namespace = /"namespace": "(\w+)"/.exec(recipe)![1]
  const script = `
    set -e
    type uuidgen >/dev/null 2>&1 || uuidgen() { cat /proc/sys/kernel/random/uuid; }
    ${recipe.replace('http://127.0.0.1:8080', http)}
    # One number is committed, and one is not. Then their program is lost, and its successor sweeps.
    store "$(reserve)"
    LATE=$(reserve)
    call -X DELETE $URL/sessions/$SESSION
    SESSION=$(curl -fsS $URL/sessions --json '{"namespace": "${namespace}", "client": "successor"}' | jq -r .session)
    sweep
    if store "$LATE"; then exit 9; fi
    NUMBER=$(reserve); store "$NUMBER"; settle "$NUMBER"`
  await run('bash', '-c', script)
  const numbers = await postgres.query<{ number: string }>('SELECT number FROM invoice ORDER BY 1')
  t.strictSame(
    numbers.map(({ number }) => Number(number)),
    [1, 2, 3],
  )
  const answer = await fetch(`${http}/v1/sequences/invoices?namespace=${namespace}&company=01`)
  const { next, free, inDoubt, reserved } = (await answer.json()) as Record<string, unknown>
  t.strictSame({ next, free, inDoubt, reserved }, { next: '000000004', free: 0, inDoubt: 0, reserved: [] })
})

const savepointsOf = (manual: Manual) =>
  blocksOf('numbers-table.md', 'js', manual).find((block) => block.includes('SAVEPOINT'))

// The number of a failed order goes to the next one.
await trySample(t, 'savepoints', savepointsOf, async (t, example, isOld) => {
  const { postgres, addresses, run } = await placeOf(t, isOld)
  await postgres.query(`DROP TABLE IF EXISTS tranca_numbers, invoice;
    CREATE TABLE invoice (number text PRIMARY KEY, order_id int CHECK (order_id <> 2))`)
  const program = `
    import { Connector } from '@tranca/client'
    import pg from 'pg'
    const pool = new pg.Pool()
    const tranca = new Connector({ addresses: ${JSON.stringify(addresses)}, namespace: 'savepoints' })
    const numbers = await tranca.numbers(pool)
    const connection = await pool.connect()
    for (const orders of [[{ id: 1 }, { id: 2 }, { id: 3 }], [{ id: 4 }]]) {
      ${example}
    }
    connection.release()
    await tranca.close()
    await pool.end()`
  await run(process.execPath, '--input-type=module', '--eval', program)
  t.strictSame(await postgres.query('SELECT number, order_id FROM invoice ORDER BY 1'), [
    { number: '000000001', order_id: 1 },
    { number: '000000002', order_id: 4 },
    { number: '000000003', order_id: 3 },
  ])
})

await t.test('a real member keeps the contract of the connector in memory', async (t) => {
  const database = shared.postgres.pool({})
  t.teardown(() => database.end())
  let count = 0
  await testContract(t, () => {
    const tranca = new Connector({ addresses: shared.addresses, namespace: `contract${++count}` })
    return { tranca, database, pass: sleep }
  })

  await t.test('the connector in memory commits and rolls back a real pool', async (t) => {
    await database.query('CREATE TABLE receipt (number text, total int CHECK (total > 0))')
    const numbers = await new MemoryConnector().numbers(database)
    const store = (...totals: number[]) =>
      numbers.transaction(async (connection, draw) => {
        for (const total of totals)
          await connection.query('INSERT INTO receipt VALUES ($1, $2)', [(await draw('receipt')).text, total])
      })
    await t.rejects(store(1, 0), { code: '23514' })
    await store(2)
    t.strictSame((await database.query('SELECT * FROM receipt')).rows, [{ number: '000000001', total: 2 }])
  })
})

await t.test('both languages have the same examples', async (t) => {
  t.strictSame(blocksOf('pt-BR/outras-chamadas.md', 'js'), blocksOf('other-calls.md', 'js'))
  t.ok(blocksOf('pt-BR/tabela-de-numeros.md', 'js').includes(savepointsOf(todaysManual)!))
  t.strictSame(blocksOf('pt-BR/conectar-um-erp.md', 'js'), blocksOf('connect-an-erp.md', 'js'))
  t.strictSame(blocksOf('pt-BR/conceitos.md', 'js'), blocksOf('concepts.md', 'js'))
  t.strictSame(
    blocksOf('pt-BR/tabela-de-numeros.md', '(?:sh|sql)'),
    blocksOf('numbers-table.md', '(?:sh|sql)'),
  )
})
