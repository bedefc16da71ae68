import { badField } from '@tranca/http'
import { expect } from '@tranca/messages'

// Checks of the fields of a request's body. Each throws an HttpError with field, value and expectation.

const TEXT_LENGTH_MAX = 512

/** Checks that a field is a text, and returns it. An absent field gives an empty text. */
export function textIn(field: string, value: unknown = ''): string {
  if (typeof value !== 'string') throw badField(field, value, expect('text'))
  if (value.length > TEXT_LENGTH_MAX)
    throw badField(field, value, expect('length', { min: 0, max: TEXT_LENGTH_MAX }))
  return value
}

export function wholeIn(field: string, value: unknown, max: number = Number.MAX_SAFE_INTEGER): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max) return value
  throw badField(field, value, expect('wholeRange', { min: 0, max }))
}

export function objectIn(field: string, value: unknown = {}): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return { ...value }
  throw badField(field, value, expect('jsonObject'))
}
