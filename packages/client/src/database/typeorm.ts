import { TrancaError } from '../errors.ts'
import type { Sequence } from '../numbers/sequence.ts'
import type { CallOptions } from '../session/caller.ts'
import { requireAwait, requireAwaitMany, throwIfReadWithoutAwait } from './awaited.ts'
import { notInTransaction } from './mistakes.ts'
import type { DrawOptions } from './named-sequence.ts'
import type { Draws, Numbers } from './numbers.ts'
import { type Foreign, has } from './shape.ts'
import { type TypeOrmTransaction, transactionOf } from './typeorm-transaction.ts'

/** An `EntityManager` or a `QueryRunner` of TypeORM. */
export type TypeOrmHandle =
  { readonly queryRunner?: object | undefined } | { readonly isTransactionActive: boolean }

/** The supported TypeORM drivers. They end a transaction with an SQL statement, which the library can intercept. */
const DRIVERS: readonly string[] = ['postgres', 'mariadb', 'mysql']

/**
 * Draws a number in a transaction that TypeORM begins and ends. The library verifies the number before the COMMIT, and
 * settles (confirms or returns) it after the transaction has ended.
 *
 * ```ts
 * await dataSource.transaction(async (manager) => {
 *   const number = await drawInTypeOrm(numbers, manager, 'invoice')
 *   await manager.save(Invoice, { number: number.text })
 * })
 * ```
 *
 * @param numbers the result of `await tranca.numbers(dataSource)`
 * @throws TrancaError `notInTransaction`, `wrongDatabase`; `invalid` for a database other than PostgreSQL, MariaDB or
 *   MySQL
 */
export function drawInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  name: string,
  options?: DrawOptions,
): ReturnType<Draws>
/** Draws a number of an owner's `Sequence` in a transaction that TypeORM begins and ends. */
export function drawInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  sequence: Sequence,
  options?: CallOptions,
): ReturnType<Draws>
export function drawInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  sequence: Sequence | string,
  options: DrawOptions = {},
): ReturnType<Draws> {
  const drawing: ReturnType<Draws> = (async () => {
    const { verify, settle, settleLater, ...number } = await transactionFor(numbers, manager).draw(
      (query) => {
        throwIfReadWithoutAwait(drawing)
        return numbers.draw(query, sequence as Sequence, options)
      },
    )
    return number
  })()
  return requireAwait(drawing)
}

/**
 * Draws up to 10,000 numbers, all or none, in a transaction that TypeORM begins and ends. See {@link drawInTypeOrm} for
 * the parameters and errors.
 */
export function drawManyInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  name: string,
  count: number,
  options?: DrawOptions,
): ReturnType<Draws['many']>
/** Draws up to 10,000 numbers of an owner's `Sequence` in a transaction that TypeORM begins and ends. */
export function drawManyInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  sequence: Sequence,
  count: number,
  options?: CallOptions,
): ReturnType<Draws['many']>
export function drawManyInTypeOrm(
  numbers: Numbers,
  manager: TypeOrmHandle,
  sequence: Sequence | string,
  count: number,
  options: DrawOptions = {},
): ReturnType<Draws['many']> {
  const drawing: ReturnType<Draws['many']> = (async () => {
    const drawn = await transactionFor(numbers, manager).draw((query) => {
      throwIfReadWithoutAwait(drawing)
      return numbers.drawMany(query, sequence as Sequence, count, options)
    })
    return [...drawn.numbers]
  })()
  return requireAwaitMany(drawing)
}

function transactionFor(numbers: unknown, given: Foreign): TypeOrmTransaction {
  if (!has(numbers, 'draw', 'drawMany'))
    throw invalid('numbers', numbers, 'the result of await tranca.numbers(dataSource)')
  if (!has(given, 'getRepository') && !has(given, 'startTransaction', 'query', 'release'))
    throw invalid('manager', given, "the EntityManager or QueryRunner of the document's transaction")
  const runner = has(given, 'getRepository') ? given.queryRunner : given
  if (!runner?.isTransactionActive || runner.isReleased) throw notInTransaction()
  // Fall back to `runner.connection`, because a runner of TypeORM 0.3 has no `dataSource` property.
  const { options, logger } = runner.dataSource ?? runner.connection
  if (!DRIVERS.includes(options.type)) {
    const expected = `one of ${DRIVERS.join(', ')}; with others, use numbers.transaction`
    throw new TrancaError('invalid', `DataSource: the type ${options.type}: expected ${expected}`)
  }
  return transactionOf(runner, options.type !== 'postgres', (message) => logger.log('warn', message, runner))
}

function invalid(field: string, given: Foreign, expected: string): TrancaError {
  return new TrancaError('invalid', `${field}: ${given?.constructor?.name ?? given}: expected ${expected}`)
}
