import type { RowEntry } from './rows.ts'

/**
 * The error for a stored row that no ledger can have written. Either the storage has lost or changed data without
 * detecting it, or another program wrote the row. None of the stored state can be trusted.
 */
export class LedgerError extends Error {
  readonly code = 'LEDGER_ROW_INVALID'
  readonly detail: RowComplaint

  constructor(detail: RowComplaint, options?: { cause?: unknown }) {
    const { key, field, value, expected } = detail
    const where = field === '' ? '' : `, ${field}`
    super(`row ${JSON.stringify(key)}${where}: ${value} is not ${expected}`, options)
    this.name = new.target.name
    this.detail = detail
  }
}

export interface RowComplaint {
  /** The key of the invalid row. Its first letter identifies the table. */
  readonly key: string
  /** The name of the invalid field. Empty if the row as a whole is invalid. */
  readonly field: string
  /** The invalid value as JSON, truncated if it is long. */
  readonly value: string
  readonly expected: string
}

const quotedMax = 80

/** Wraps any error that occurred while a stored row was restored in a `LedgerError` that names the row. */
export function toLedgerError({ key, value }: RowEntry, cause: unknown): LedgerError {
  if (cause instanceof LedgerError) return cause
  const expected = `a row that fits the others (${(cause as Error).message})`
  return new LedgerError({ key, field: '', value: quoted(value), expected }, { cause })
}

export function throwInvalidRow(key: string, field: string, value: unknown, expected: string): never {
  throw new LedgerError({ key, field, value: quoted(value), expected })
}

function quoted(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value)
  return text.length > quotedMax
    ? `${[...text.slice(0, 2 * quotedMax)].slice(0, quotedMax).join('')}...`
    : text
}

/**
 * A validator for one field of a stored row: a type guard, and a description of the valid values for error messages.
 */
export interface Field<T = unknown> {
  readonly is: (value: unknown) => value is T
  readonly expected: string
}

/** The TypeScript type of the values that a field validator (`Field`) or a row validator (`Shape`) accepts. */
export type TypeOf<S> = S extends Field<infer T> ? T : S extends Shape<infer R> ? R : never

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0

/** The validator for a whole number from 0, such as a count, an id or an ordinal. */
export const count: Field<number> = { is: isCount, expected: 'a whole number from 0' }
export const whole: Field<number> = {
  is: (value): value is number => Number.isSafeInteger(value),
  expected: 'a whole number',
}
/** The validator for a time or a duration in ms. It accepts any finite number, because rows store -1 for "no time". */
export const ms: Field<number> = {
  is: (value): value is number => Number.isFinite(value),
  expected: 'a number',
}
export const text: Field<string> = { is: (value) => typeof value === 'string', expected: 'a text' }
export const flag: Field<boolean> = { is: (value) => typeof value === 'boolean', expected: 'true or false' }

/**
 * Returns the validator for an enum value of the protocol. It accepts any string, because a later version may have more
 * values.
 */
export function word<T extends string>(): Field<T> {
  return text as Field<T>
}

export function oneOf<const T extends string>(...words: readonly T[]): Field<T> {
  return { is: (value): value is T => words.includes(value as T), expected: words.join(' or ') }
}

export function optional<T>({ is, expected }: Field<T>): Field<T | undefined> {
  return {
    is: (value): value is T | undefined => value === undefined || is(value),
    expected: `${expected}, or nothing`,
  }
}

export function list<T>(field: Field<T>): Field<readonly T[]> {
  const is = (value: unknown): value is readonly T[] => {
    if (!Array.isArray(value)) return false
    for (const each of value) if (!field.is(each)) return false
    return true
  }
  return { is, expected: `a list, of ${field.expected}` }
}

type TypesOf<F extends readonly Field[]> = { readonly [K in keyof F]: TypeOf<F[K]> }

/**
 * Returns the validator for an array with one element for each field. Optional fields at the end of the array may be
 * missing.
 */
export function tuple<const F extends readonly Field[]>(...fields: F): Field<TypesOf<F>> {
  const is = (value: unknown): value is TypesOf<F> => {
    if (!Array.isArray(value) || value.length > fields.length) return false
    for (let at = 0; at < fields.length; at++) if (!fields[at]!.is(value[at])) return false
    return true
  }
  return { is, expected: `[${fields.map(({ expected }) => expected).join(', ')}]` }
}

export type Fields = Readonly<Record<string, Field>>

type OptionalIn<F extends Fields> = { [K in keyof F]: undefined extends TypeOf<F[K]> ? K : never }[keyof F]

/** The TypeScript type of an object whose fields pass the validators `F`. */
export type RecordOf<F extends Fields> = {
  readonly [K in Exclude<keyof F, OptionalIn<F>>]: TypeOf<F[K]>
} & {
  readonly [K in OptionalIn<F>]?: Exclude<TypeOf<F[K]>, undefined>
}

export function record<F extends Fields>(fields: F): Field<RecordOf<F>> {
  const entries = Object.entries(fields)
  const is = (value: unknown): value is RecordOf<F> => {
    if (!isRecord(value)) return false
    for (const [name, field] of entries) if (!field.is(value[name])) return false
    return true
  }
  return { is, expected: `{${entries.map(([name, { expected }]) => `${name}: ${expected}`).join(', ')}}` }
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/**
 * A function that validates one stored row of a table, and returns it with its type. Unknown fields, such as those of a
 * newer version, are ignored.
 */
export type Shape<R> = (key: string, value: unknown) => R

/** Returns the validator for a row that is an object with these fields. Its error names the invalid field. */
export function rowOf<F extends Fields>(fields: F): Shape<RecordOf<F>> {
  const names = Object.keys(fields)
  const checks = Object.values(fields)
  return (key, value) => {
    if (!isRecord(value)) throwInvalidRow(key, '', value, 'a record')
    for (let at = 0; at < names.length; at++) {
      const field = value[names[at]!]
      if (!checks[at]!.is(field)) throwInvalidRow(key, names[at]!, field, checks[at]!.expected)
    }
    return value as RecordOf<F>
  }
}

/** Extends a row validator with a check that the number in the row's key equals the row's `id`. */
export function numbered<R extends { readonly id: number }>(shape: Shape<R>): Shape<R> {
  return (key, value) => {
    const row = shape(key, value)
    const { id } = row
    if (String(id) !== key.slice(2)) throwInvalidRow(key, 'id', id, 'the number in its key')
    return row
  }
}

/** Returns the validator for a row that is checked as one value, such as a tuple, and not field by field. */
export function rowIs<T>({ is, expected }: Field<T>): Shape<T> {
  return (key, value) => {
    if (!is(value)) throwInvalidRow(key, '', value, expected)
    return value
  }
}
