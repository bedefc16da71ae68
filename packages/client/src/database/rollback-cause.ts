import type { Reservation } from '../sequence.ts'
import type { Dialect } from './dialects.ts'
import { violationOf } from './driver-errors.ts'
import { type Connection, rawRowsOf, select } from './sql.ts'

// Whether a number has come back because a stored document has it. The text of an error only says where to look.

/**
 * - `numberStored`: a document has the number, so the cluster sets it aside.
 * - `numberKey`: a violated key has the number, and no look explains why. If that happens again, the cluster passes over it.
 * - `keyViolated`: a key was violated, perhaps by the number in another form.
 * - `other`: the number is not the cause.
 */
export type RollbackCause = 'numberStored' | 'numberKey' | 'keyViolated' | 'other'

/** MariaDB names no table, so many keys may have the name in its error. */
const KEYS_MAX = 200
/** A key with more values has too many ways to divide them among fewer columns. */
const VALUES_MAX = 10
const MESSAGE_MAX = 2_000
/**
 * A value that can be looked for. Other signs would need each engine's and each driver's escapes. An error shows `null` for no
 * value, and three dots at the end of one that is cut short.
 */
const PLAIN_VALUE = /^(?!null$|.*\.{3}$)[\p{L}\p{N}_ ./#-]*$/u
/** A number this far below the failing one counts as recent. */
const RECENT_MAX = 100

type Drawn = Pick<Reservation, 'value' | 'text'>
type Failed = Drawn & {
  readonly companions: readonly Drawn[]
  readonly sequence: { readonly scope: { readonly company: string; readonly branch: string } }
}

/** The result of a look into one unique key. */
interface KeyLook {
  /** How many columns the key has. */
  readonly columns: number
  /** The columns of the row that has the error's values. Undefined: there is none. */
  readonly row: readonly string[] | undefined
}

/** Call it after the rollback, with the error that has ended the transaction. */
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
  if (![number, ...companions].some((one) => isInKey(one, key))) return 'other'

  const values = split(key, dialect.keySeparator, [text, sequence.scope.company, sequence.scope.branch])
  const looks = await lookUp(connection, dialect, message, key, values).catch((): KeyLook[] => [])
  if (looks.length > 0 && looks.every(({ row }) => row === undefined)) return 'other'
  const [only, another] = looks.filter(({ columns }) => columns === values.length)
  if (only?.row === undefined || another !== undefined || companions.length > 0) return unexplained
  const trimmed = values.map((one) => one.trim())
  const others = only.row.filter((column) => !trimmed.includes(column))
  const isStored =
    (trimmed.includes(text) || trimmed.includes(value)) && !others.some((one) => isRecentNumber(one, number))
  return isStored ? 'numberStored' : unexplained
}

/** Whether a look may find this number stored. It then joins no block, which has one cause for all its numbers. */
export function isSuspect(error: unknown, number: Reservation, dialect: Dialect): boolean {
  const { message, key } = readViolation(error, dialect)
  return key ? isInKey(number, key) : message !== undefined && number.sequence.hasDocument !== undefined
}

function readViolation(
  error: unknown,
  { keyValues }: Dialect,
): Record<'message' | 'key', string | undefined> {
  const message = violationOf(error)?.slice(0, MESSAGE_MAX)
  return { message, key: message && new RegExp(keyValues).exec(message)?.[1] }
}

/** The known texts stay whole: a prefix or a company may have the separator. */
function split(key: string, separator: string, known: readonly string[]): string[] {
  return known
    .map((one) => one.trim())
    .reduce((all, one) => all.replaceAll(one, () => one.replaceAll(separator, '\0')), key)
    .split(separator)
    .map((part) => part.replaceAll('\0', separator))
}

/** Whether the message has this text between the signs with which engines set the values of a key apart. */
function isValueIn(message: string, text: string): boolean {
  return new RegExp(`[(' -]${text.replace(/\W/g, '\\$&')} *[)',-]`).test(message)
}

/** Whether the values of a violated key contain the number, also without its leading zeros, as an integer column has it. */
function isInKey({ value }: Drawn, key: string): boolean {
  return key.includes(value) || new RegExp(`(?<!\\d)0*${value.replace(/^0+/, '')}(?!\\d)`).test(key)
}

/**
 * Whether a column has a number that the counter has issued shortly before. Its row is then probably the document of that number,
 * and the violated key is another one, such as the number of its order.
 */
function isRecentNumber(column: string, { text, value }: Drawn): boolean {
  const [start, ending] = [column.slice(0, -value.length), column.slice(-value.length)]
  const isPrefix = start + value === text || !/[\d.]$/.test(start)
  const isEarlier = ending.length === value.length && /^\d[\dA-Z]*$/.test(ending) && ending < value
  // Numbers with letters have no such distance, so all earlier ones count.
  return isPrefix && isEarlier && !(Number(value) - Number(ending) > RECENT_MAX)
}

/** Looks into each unique key that the message may be about. Empty: nobody can look. */
async function lookUp(
  connection: Connection,
  { uniqueKeys, keySeparator }: Dialect,
  message: string,
  key: string,
  values: readonly string[],
): Promise<KeyLook[]> {
  if (uniqueKeys === '' || values.length > VALUES_MAX || !values.every((one) => PLAIN_VALUE.test(one)))
    return []
  const list = (texts: readonly string[]): string => texts.map((one) => `'${one}'`).join(', ')
  const names = list(message.match(/\w+/g) ?? [])
  const keys = await select(
    connection,
    uniqueKeys.replaceAll('{count}', String(values.length)).replace('{names}', names).replace('{key}', key),
  )
  const looks: KeyLook[] = []
  for (const [start, count] of keys.length > KEYS_MAX ? [] : keys) {
    const columns = Number(count)
    const rows = divide(values, columns, keySeparator).map((row) => `(${list(row)})`)
    const [row] = rawRowsOf(await connection.run(`${start} IN (${rows.join(', ')}) LIMIT 1`))!
    looks.push({ columns, row: row ? Object.values(row).map((one) => String(one).trim()) : undefined })
  }
  return looks
}

/** All ways to join neighboring values so that `columns` are left. */
function divide(values: readonly string[], columns: number, separator: string): string[][] {
  if (columns === 1) return [[values.join(separator)]]
  return Array.from({ length: values.length - columns + 1 }, (_, at) => at + 1).flatMap((size) =>
    divide(values.slice(size), columns - 1, separator).map((rest) => [
      values.slice(0, size).join(separator),
      ...rest,
    ]),
  )
}
