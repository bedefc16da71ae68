import { isDay } from './calendar.ts'
import { FieldError, memberField } from './field-error.ts'

import { described, schemaOf } from './shape-schema.ts'

export { FieldError } from './field-error.ts'
export { described, schemaOf } from './shape-schema.ts'

/**
 * - `all`: everything that this version asks for;
 * - `types`: only what is the same in all versions that know the format. Limits, the form of texts and unknown fields are
 *   not checked, except that a number that cannot be negative stays so.
 */
export type Rules = 'all' | 'types'

/** Returns the value, typed, or throws a `FieldError` that names the field. Without `rules`, all of them hold. */
export type Check<T> = (value: unknown, field: string, rules?: Rules) => T

interface Optional<T> {
  readonly optional: Check<T>
}

/** Each member of T has its check; optional members are marked with `optional`. */
export type Fields<T> = {
  readonly [K in keyof T]-?: Record<never, never> extends Pick<T, K>
    ? Optional<Exclude<T[K], undefined>>
    : Check<T[K]>
}

export function optional<T>(check: Check<T>): Optional<T> {
  return { optional: check }
}

/** An object with exactly these members: a typing mistake must not be ignored. */
export function record<T extends object>(fields: Fields<T>): Check<T> {
  const specs = Object.entries(fields) as [string, Check<unknown> | Optional<unknown>][]
  const names = specs.map(([name]) => name)
  const properties = Object.fromEntries(
    specs.map(([name, spec]) => [name, schemaOf(typeof spec === 'function' ? spec : spec.optional)]),
  )
  const required = specs.flatMap(([name, spec]) => (typeof spec === 'function' ? [name] : []))
  const check: Check<T> = (value, field, rules) => {
    if (!isObject(value)) throw new FieldError(field, value, 'an object')
    for (const name of Object.keys(value)) {
      if (rules === 'types' || names.includes(name)) continue
      throw new FieldError(memberField(field, name), value[name], `no such field; known: ${names.join(', ')}`)
    }
    const result: Record<string, unknown> = {}
    for (const [name, spec] of specs) {
      const member = memberField(field, name)
      const found = Object.hasOwn(value, name) ? value[name] : undefined
      if (typeof spec === 'function') result[name] = spec(found, member, rules)
      else if (found !== undefined) result[name] = spec.optional(found, member, rules)
    }
    return result as T
  }
  return described(check, { type: 'object', properties, required, additionalProperties: false })
}

/** An object with free member names. */
export function mapOf<T>(check: Check<T>, limits: { readonly max: number }): Check<Record<string, T>> {
  const checkMap: Check<Record<string, T>> = (value, field, rules) => {
    if (!isObject(value)) throw new FieldError(field, value, 'an object')
    const names = Object.keys(value)
    if (rules !== 'types' && names.length > limits.max) {
      throw new FieldError(field, value, `at most ${limits.max} members`)
    }
    const result: Record<string, T> = {}
    for (const name of names) {
      const member = memberField(field, name)
      result[id(name, member, rules)] = check(value[name], member, rules)
    }
    return result
  }
  return described(checkMap, {
    type: 'object',
    additionalProperties: schemaOf(check),
    maxProperties: limits.max,
  })
}

export interface ListLimits<T> {
  readonly min?: number
  readonly max: number
  /** No two elements may have the same value; `of` names it. */
  readonly unique?: (element: T) => string | number
  readonly of?: string
}

export function list<T>(check: Check<T>, limits: ListLimits<T>): Check<T[]> {
  const { min = 0, max, unique, of } = limits
  const checkList: Check<T[]> = (value, field, rules) => {
    const hasLength = (length: number) => rules === 'types' || (length >= min && length <= max)
    if (!Array.isArray(value) || !hasLength(value.length)) {
      throw new FieldError(field, value, `a list of ${min} to ${max} elements`)
    }
    const seen = new Map<string | number, number>()
    return Array.from(value, (each: unknown, at) => {
      const element = check(each, memberField(field, at), rules)
      if (unique === undefined) return element
      const key = unique(element)
      const before = seen.get(key)
      if (before !== undefined) {
        const member = of === undefined ? memberField(field, at) : `${memberField(field, at)}.${of}`
        throw new FieldError(member, key, `a value that ${memberField(field, before)} does not have already`)
      }
      seen.set(key, at)
      return element
    })
  }
  return described(checkList, { type: 'array', items: schemaOf(check), minItems: min, maxItems: max })
}

export function integer(limits: { readonly min: number; readonly max: number }): Check<number> {
  const check: Check<number> = (value, field, rules) => {
    const { min, max } =
      rules === 'types' ? { min: Math.min(limits.min, 0), max: Number.MAX_SAFE_INTEGER } : limits
    if (!Number.isSafeInteger(value) || (value as number) < min || (value as number) > max) {
      throw new FieldError(field, value, `an integer from ${min} to ${max}`)
    }
    return value as number
  }
  return described(check, { type: 'integer', minimum: limits.min, maximum: limits.max })
}

export function oneOf<const T extends string | number>(choices: readonly T[]): Check<T> {
  const check: Check<T> = (value, field) => {
    if (!(choices as readonly unknown[]).includes(value)) {
      throw new FieldError(field, value, choices.map((choice) => JSON.stringify(choice)).join(' or '))
    }
    return value as T
  }
  return described(check, { enum: choices })
}

export const boolean: Check<boolean> = described(
  (value: unknown, field: string) => {
    if (typeof value !== 'boolean') throw new FieldError(field, value, 'true or false')
    return value
  },
  { type: 'boolean' },
)

/** Readable text in one line. */
export function text(limits: { readonly bytesMax: number }): Check<string> {
  const { bytesMax } = limits
  const check: Check<string> = (value, field, rules) => {
    if (rules === 'types' && typeof value === 'string') return value
    if (
      typeof value !== 'string' ||
      value === '' ||
      Buffer.byteLength(value) > bytesMax ||
      /[\p{Cc}\p{Surrogate}\u2028\u2029]/u.test(value) ||
      value.normalize('NFC') !== value
    ) {
      const expected = `text of 1 to ${bytesMax} bytes in normal form C, without control characters`
      throw new FieldError(field, value, expected)
    }
    return value
  }
  return described(check, { type: 'string', minLength: 1, maxLength: bytesMax })
}

const idPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/
export const ID_EXPECTED = '1 to 64 letters, digits, "." "_" "-", the first a letter or digit'

/** See {@link id}. */
export function isId(text: string): boolean {
  return idPattern.test(text)
}

/** A name for machines, such as an installation id: ASCII, valid as a file name. */
export const id: Check<string> = (value, field, rules) => {
  if (rules === 'types' && typeof value === 'string') return value
  if (typeof value !== 'string' || !idPattern.test(value)) throw new FieldError(field, value, ID_EXPECTED)
  return value
}

/** A day of the calendar: `YYYY-MM-DD`. */
export const day: Check<string> = (value, field) => {
  if (!isDay(value)) throw new FieldError(field, value, 'a day from 2000-01-01 to 2999-12-31, YYYY-MM-DD')
  return value
}

/** An instant in UTC, in the one form `YYYY-MM-DDTHH:MM:SS.sssZ`. */
export const instant: Check<string> = (value, field) => {
  const expected = 'an instant YYYY-MM-DDTHH:MM:SS.sssZ'
  if (typeof value !== 'string') throw new FieldError(field, value, expected)
  const ms = Date.parse(value)
  if (Number.isNaN(ms) || new Date(ms).toISOString() !== value) throw new FieldError(field, value, expected)
  return value
}

described(id, { type: 'string', pattern: idPattern.source })
described(day, { type: 'string', format: 'date' })
described(instant, { type: 'string', format: 'date-time' })

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
