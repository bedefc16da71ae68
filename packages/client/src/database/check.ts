import { systemClock } from '../runtime/clock.ts'
import { systemRandom } from '../runtime/random.ts'
import { bounded } from '../session/bounded.ts'
import { Source } from './source.ts'
import { type Connection, messageOf } from './sql.ts'
import { type NumberRow, NumberTable, type RowOutcome, randomId } from './table.ts'
import { inTransaction, type Transaction } from './transaction.ts'

const CASE_MS = 10_000
const ANSWER_MS = 5_000

/** The error that a test case of `checkDatabase` throws on purpose, to roll back its transaction. */
class Rollback extends Error {}

/**
 * The fixture for one run of `checkDatabase`. It makes the temporary test rows, and has the steps that the test cases
 * share.
 */
class CheckFixture {
  readonly source: Source
  readonly table: NumberTable
  readonly counter = `#check-${randomId(systemRandom)}`
  #last = 0

  constructor(source: Source, table: NumberTable) {
    this.source = source
    this.table = table
  }

  row(value = String(this.#last + 1).padStart(3, '0')): NumberRow {
    this.#last += 1
    return { counter: this.counter, value, reservation: this.#last, reservedMs: 1 }
  }

  async transaction(work: (transaction: Transaction) => Promise<unknown>): Promise<void> {
    const parts = {
      source: this.source,
      tableOf: async () => this.table,
      toolsOf: (one: Transaction) => [one],
    }
    await inTransaction(
      (_: unknown, one: Transaction) => one.step('check', () => work(one)),
      {},
      parts,
    ).catch((error: unknown) => {
      if (!(error instanceof Rollback)) throw error
    })
  }

  commit(row: NumberRow): Promise<void> {
    return this.transaction((transaction) => transaction.use(row))
  }

  /**
   * Inserts the row in a transaction, runs `work` while that transaction is still open, and then rolls the transaction
   * back.
   */
  whileOpen(row: NumberRow, work: (holder: Connection) => Promise<unknown>): Promise<void> {
    return this.transaction(async (transaction) => {
      await transaction.use(row)
      await bounded(
        work(transaction.connection),
        'a second connection',
        { deadlineMs: ANSWER_MS },
        systemClock,
        () => '',
      )
      throw new Rollback()
    })
  }

  decide(row: NumberRow): Promise<RowOutcome> {
    return this.source.background(async (lease) => {
      await this.table.guard(lease)
      return this.table.decide(lease, row)
    })
  }
}

interface Case {
  readonly name: string
  readonly holds: string
  /**
   * True if the test case needs a known database engine, because standard SQL cannot query the state of a transaction.
   */
  readonly needsDialect?: boolean
  run(bench: CheckFixture, row: NumberRow): Promise<unknown>
}

function expect(found: unknown, expected: unknown): void {
  if (found !== expected) throw new Error(`expected ${expected}, found ${found}`)
}

const codeOf = (work: Promise<unknown>): Promise<unknown> =>
  work.then(
    () => 'no error',
    (error: { code?: string }) => error.code ?? messageOf(error),
  )

const cases: readonly Case[] = [
  {
    name: 'rollback',
    holds: 'a number returns when its transaction rolls back',
    async run(bench, row) {
      await bench.whileOpen(row, async () => undefined)
      expect(await bench.decide(row), 'aborted')
    },
  },
  {
    name: 'commit',
    holds: 'a committed number is confirmed',
    run: (bench, row) => bench.commit(row).then(async () => expect(await bench.decide(row), 'used')),
  },
  {
    name: 'open',
    holds: 'an open transaction gets no verdict, and makes nobody wait',
    run: (bench, row) =>
      bench.whileOpen(row, async () => expect(await bench.decide(row).catch(() => 'none'), 'none')),
  },
  {
    name: 'others',
    holds: 'other numbers are settled meanwhile',
    run: (bench, row) => bench.whileOpen(bench.row(), async () => expect(await bench.decide(row), 'aborted')),
  },
  {
    name: 'late',
    holds: 'a holder that wakes up late is shut out',
    async run(bench, row) {
      await bench.decide(row)
      await bench.transaction(async (transaction) => {
        expect(await transaction.use(row), false)
        expect(await transaction.use(bench.row()), true)
      })
    },
  },
  {
    name: 'once',
    holds: 'a number is committed only once',
    async run(bench, row) {
      const second = bench.row(row.value)
      await bench.commit(row)
      await bench.transaction(async (transaction) => expect(await transaction.use(second), false))
      expect(await bench.decide(second), 'taken')
    },
  },
  {
    name: 'autocommit',
    holds: 'a draw outside of a transaction is refused',
    needsDialect: true,
    async run(bench, row) {
      expect(
        await codeOf(bench.source.background((lease) => bench.table.use(lease, row))),
        'notInTransaction',
      )
      expect(await bench.decide(row), 'aborted')
    },
  },
  {
    name: 'lost',
    holds: 'a transaction that has ended early does not commit',
    needsDialect: true,
    async run(bench, row) {
      const lost = bench.transaction((transaction) =>
        transaction.use(row).then(() => transaction.connection.run('ROLLBACK')),
      )
      // The test transaction sends a ROLLBACK in the middle, and so must fail. Accept any error, and not only
      // `transactionLost`, because SQL Server itself refuses a ROLLBACK in a statement with parameters.
      if ((await codeOf(lost)) === 'no error') expect('no error', 'transactionLost')
    },
  },
  {
    name: 'shared',
    holds: "nothing is settled inside the holder's transaction",
    needsDialect: true,
    run: (bench, row) =>
      bench.whileOpen(row, async (holder) =>
        expect(await codeOf(bench.table.guard(holder)), 'sharedConnection'),
      ),
  },
  {
    name: 'prune',
    holds: 'old rows can be deleted',
    async run(bench, row) {
      const [{ table, source }, largest] = [bench, bench.row()]
      await bench.commit(row)
      await bench.commit(largest)
      await source.statements.run(table.dialect.listCounters, { reservedMs: 0 })
      await table.pruneCounter(source.statements, { ...largest, reservedMs: 2 })
      expect(await table.isUsed(source.statements, row), false)
      expect(await table.isUsed(source.statements, largest), true)
    },
  },
]

/**
 * Tests whether a real database, with its real settings, handles the difficult cases of drawing numbers in a
 * transaction, and prints the result of each case. The test needs two database connections, and no cluster. It creates
 * the table `tranca_numbers` if that is missing, and deletes its test rows at the end.
 *
 * @param pool a pool of database connections, of any kind that `session.numbers` accepts
 * @returns false if a case has failed, or if the test rows could not be deleted
 */
export async function checkDatabase(
  pool: object,
  print: (line: string) => void = console.log,
): Promise<boolean> {
  const source = new Source(pool, 'pool')
  const inTime = <T>(work: Promise<T>) =>
    bounded(
      work,
      'the database',
      { deadlineMs: CASE_MS },
      systemClock,
      () => 'has the pool two free connections?',
    )
  const table = await inTime(source.background((lease) => NumberTable.open(lease, systemRandom)))
  const { place } = await table.state(source.statements)
  print(`${table.dialect.name}: ${place.join(', ')}; id ${table.id}`)
  const bench = new CheckFixture(source, table)
  let isSound = true
  for (const { name, holds, needsDialect, run } of cases) {
    const isUnknown = needsDialect && table.dialect.detect === ''
    const failure = isUnknown
      ? undefined
      : await inTime(run(bench, bench.row())).then(() => undefined, messageOf)
    print(
      `${(isUnknown ? 'unknown' : failure === undefined ? 'ok' : 'FAILED').padEnd(8)}${name.padEnd(11)}${holds}`,
    )
    if (failure !== undefined) print(`${''.padEnd(19)}${failure}`)
    isSound &&= failure === undefined
  }
  const cleanUp = source.statements.run(table.dialect.deleteCounter, { counter: bench.counter })
  const failure = await inTime(cleanUp).then(() => undefined, messageOf)
  if (failure !== undefined) print(`the rows of ${bench.counter} stay in the table: ${failure}`)
  return isSound && failure === undefined
}
