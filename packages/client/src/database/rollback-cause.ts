import type { Reservation } from '../sequence.ts'
import type { Dialect } from './dialects.ts'
import { violationOf } from './driver-errors.ts'
import { type Connection, select } from './sql.ts'

// Whether a number has come back because a stored document has it. The text of an error only says where to look.

/** `numberKey`: a key of the number, alone or with company and branch, whose row nobody could look for. */
export type RollbackCause = 'numberStored' | 'numberKey' | 'keyViolated' | 'other'

/** MariaDB names no table, so several keys may have the name in its error. */
const KEYS_MAX = 20
const MESSAGE_MAX = 2_000
/** Other values would need each engine's and each driver's escapes. */
const PLAIN_VALUE = /^[\p{L}\p{N}_ ./#-]*$/u

type Drawn = Pick<Reservation, 'value' | 'text'>
type Failed = Drawn & {
  readonly companions: readonly Drawn[]
  readonly sequence: { readonly scope: { readonly company: string; readonly branch: string } }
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
  if (!key) return 'keyViolated'
  const { text, value, companions, sequence } = number
  if (![number, ...companions].some((one) => isInKey(one, key))) return 'other'
  const scope = [sequence.scope.company.trim(), sequence.scope.branch.trim()]
  const values = split(key, dialect.keySeparator, [text, ...scope])
  const found = await lookUp(connection, dialect, message, values).catch((): boolean[] => [])
  if (found.length > 0 && !found.includes(true)) return 'other'
  const others = values.filter((one) => one !== text && one !== value)
  if (others.length === values.length || companions.length > 0) return 'keyViolated'
  if (found.length === 1) return 'numberStored'
  return others.length <= scope.length && others.every((one) => scope.includes(one))
    ? 'numberKey'
    : 'keyViolated'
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
    .reduce((all, one) => all.replaceAll(one, () => one.replaceAll(separator, '\0')), key)
    .split(separator)
    .map((part) => part.replaceAll('\0', separator).trim())
}

function isInKey({ value }: Drawn, key: string): boolean {
  return key.includes(value.replace(/^0+/, ''))
}

/** For each unique key that the message may name: whether a row has these values. */
async function lookUp(
  connection: Connection,
  { uniqueKeys }: Dialect,
  message: string,
  values: readonly string[],
): Promise<boolean[]> {
  if (uniqueKeys === '' || !values.every((one) => PLAIN_VALUE.test(one))) return []
  const list = (texts: readonly string[]): string => texts.map((one) => `'${one}'`).join(', ')
  const names = list(message.match(/\w+/g) ?? [])
  const keys = await select(
    connection,
    uniqueKeys.replaceAll('{count}', String(values.length)).replace('{names}', names),
  )
  const found: boolean[] = []
  for (const [start] of keys.length > KEYS_MAX ? [] : keys)
    found.push((await select(connection, `${start} = (${list(values)}) LIMIT 1`)).length > 0)
  return found
}
