import type { Reservation } from '../numbers/sequence.ts'
import type { Dialect } from './dialects.ts'
import { violationOf } from './driver-errors.ts'
import { type Connection, rawRowsOf, select } from './sql.ts'
import { tuning } from './tuning.ts'

// This file finds out whether a transaction failed because a stored document already has the drawn number. The text of
// the database error is no proof; it only shows which unique key to query.

/**
 * The reason why the transaction of a drawn number was rolled back.
 *
 * - `numberStored`: a stored document already has the number, so the cluster stops issuing that number.
 * - `numberKey`: a violated unique key contains the number, but no query has explained why. If that happens again, the
 *   cluster skips the number.
 * - `keyViolated`: a unique key was violated, perhaps by the number in another format.
 * - `other`: no unique key was violated, or a query has shown that the number is not the cause.
 */
export type RollbackCause = 'numberStored' | 'numberKey' | 'keyViolated' | 'other'

/**
 * Matches a value from a key violation error that can safely be searched for in SQL. Other characters would need the
 * escaping rules of each engine and driver. `null` is excluded because it means no value, and a value that ends in
 * three dots because the error has truncated it.
 */
const PLAIN_VALUE = /^(?!null$|.*\.{3}$)[\p{L}\p{N}_ ./#-]*$/u

type Drawn = Pick<Reservation, 'value' | 'text'>
type Failed = Drawn & {
  readonly companions: readonly Drawn[]
  readonly sequence: { readonly scope: { readonly company: string; readonly branch: string } }
}

/** The result of querying one unique key for the values that a key violation error has named. */
interface KeyLookup {
  /** The number of columns in the unique key. */
  readonly columns: number
  /** All column values of the stored row that has the key values from the error. Undefined if there is no such row. */
  readonly row: readonly string[] | undefined
}

/**
 * Determines whether the drawn number caused its transaction to fail, by querying the violated unique key if there is
 * one. Call this after the rollback, with the error that ended the transaction.
 */
export async function causeOf(
  error: unknown,
  number: Failed,
  dialect: Dialect,
  connection: Connection,
): Promise<RollbackCause> {
  const { message, key } = readViolation(error, dialect)
  if (message === undefined) return 'other'
  const { text, value, companions, sequence } = number
  const isNamed = companions.length === 0 && [text, value].some((one) => isValueIn(message, one))
  const unexplained = isNamed ? 'numberKey' : 'keyViolated'
  if (!key) return unexplained
  // A key without the number proves nothing: the database may have cut it short, or store the number in another format.
  if (![number, ...companions].some((one) => isInKey(one, key))) return 'keyViolated'

  const values = split(key, dialect.keySeparator, [text, sequence.scope.company, sequence.scope.branch])
  const looks = await lookUp(connection, dialect, message, key, values).catch((): KeyLookup[] => [])
  if (looks.length > 0 && looks.every(({ row }) => row === undefined)) return 'other'
  const [only, another] = looks.filter(({ columns }) => columns === values.length)
  if (only?.row === undefined || another !== undefined || companions.length > 0) return unexplained
  const trimmed = values.map((one) => one.trim())
  const others = only.row.filter((column) => !trimmed.includes(column))
  const isStored =
    (trimmed.includes(text) || trimmed.includes(value)) && !others.some((one) => isRecentNumber(one, number))
  return isStored ? 'numberStored' : unexplained
}

/**
 * Returns true if the transaction's error suggests that a stored document may already have this number. Such a number
 * must be settled alone, because a group of numbers reports one rollback cause for all of them.
 */
export function isSuspect(error: unknown, number: Reservation, dialect: Dialect): boolean {
  const { message, key } = readViolation(error, dialect)
  return key ? isInKey(number, key) : message !== undefined && number.sequence.hasDocument !== undefined
}

function readViolation(
  error: unknown,
  { keyValues }: Dialect,
): Record<'message' | 'key', string | undefined> {
  const message = violationOf(error)?.slice(0, tuning.messageMax)
  return { message, key: message && new RegExp(keyValues).exec(message)?.[1] }
}

/**
 * Splits the values of a violated key at the separator. The strings in `known` are not split, because a number's prefix
 * or a company code may contain the separator.
 */
function split(key: string, separator: string, known: readonly string[]): string[] {
  return known
    .map((one) => one.trim())
    .reduce((all, one) => all.replaceAll(one, () => one.replaceAll(separator, '\0')), key)
    .split(separator)
    .map((part) => part.replaceAll('\0', separator))
}

/**
 * Returns true if a database error message contains `text` between the characters that engines use to delimit the
 * values of a key.
 */
function isValueIn(message: string, text: string): boolean {
  return new RegExp(`[(' -]${text.replace(/\W/g, '\\$&')} *[)',-]`).test(message)
}

/**
 * Returns true if the values of a violated key contain the drawn number, with or without its leading zeros. An integer
 * column stores the number without them.
 */
function isInKey({ value }: Drawn, key: string): boolean {
  return key.includes(value) || new RegExp(`(?<!\\d)0*${value.replace(/^0+/, '')}(?!\\d)`).test(key)
}

/**
 * Returns true if a column of the row that caused a unique key violation holds a number slightly below the drawn
 * number. That row is then probably the document of the earlier number. So the drawn number is not the duplicate, and
 * the conflict is in another field, such as an order number.
 */
function isRecentNumber(column: string, { text, value }: Drawn): boolean {
  const [start, ending] = [column.slice(0, -value.length), column.slice(-value.length)]
  const isPrefix = start + value === text || !/[\d.]$/.test(start)
  const isEarlier = ending.length === value.length && /^\d[\dA-Z]*$/.test(ending) && ending < value
  // The column's number (`ending`) is recent if it is at most `tuning.recentMax` below the drawn number. For numbers that
  // contain letters, the distance is NaN, so every earlier number counts as recent.
  return isPrefix && isEarlier && !(Number(value) - Number(ending) > tuning.recentMax)
}

/**
 * Queries each unique key that a key violation message may refer to, for a row with the values from the message.
 * Returns an empty list if such a query is not possible.
 */
async function lookUp(
  connection: Connection,
  { uniqueKeys, keySeparator }: Dialect,
  message: string,
  key: string,
  values: readonly string[],
): Promise<KeyLookup[]> {
  if (
    uniqueKeys === '' ||
    values.length > tuning.keyValuesMax ||
    !values.every((one) => PLAIN_VALUE.test(one))
  )
    return []
  const list = (texts: readonly string[]): string => texts.map((one) => `'${one}'`).join(', ')
  const names = list(message.match(/\w+/g) ?? [])
  const keys = await select(
    connection,
    uniqueKeys.replaceAll('{count}', String(values.length)).replace('{names}', names).replace('{key}', key),
  )
  const looks: KeyLookup[] = []
  for (const [start, count] of keys.length > tuning.keysMax ? [] : keys) {
    const columns = Number(count)
    const rows = divide(values, columns, keySeparator).map((row) => `(${list(row)})`)
    const [row] = rawRowsOf(await connection.run(`${start} IN (${rows.join(', ')}) LIMIT 1`))!
    looks.push({ columns, row: row ? Object.values(row).map((one) => String(one).trim()) : undefined })
  }
  return looks
}

/** Returns all ways to join adjacent values with the separator so that exactly `columns` values remain. */
function divide(values: readonly string[], columns: number, separator: string): string[][] {
  if (columns === 1) return [[values.join(separator)]]
  return Array.from({ length: values.length - columns + 1 }, (_, at) => at + 1).flatMap((size) =>
    divide(values.slice(size), columns - 1, separator).map((rest) => [
      values.slice(0, size).join(separator),
      ...rest,
    ]),
  )
}
