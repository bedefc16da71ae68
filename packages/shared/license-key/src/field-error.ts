import { DEPTH_MAX } from './limits.ts'

/** A value that breaks a rule: the field, its value, and the expected form. */
export class FieldError extends Error {
  readonly code = 'FIELD_INVALID'
  /** Path such as `products[2].quantity`; empty for the whole. */
  readonly field: string
  /** The value, shortened, as JSON. */
  readonly value: string
  readonly expected: string

  constructor(field: string, value: unknown, expected: string) {
    const shown = shownValue(value)
    // The names of members come from the file too.
    const named = Buffer.from(cut(field, FIELD_LENGTH_MAX)).toString()
    super(`${named === '' ? 'the whole' : named} is ${shown}; expected ${expected}`)
    this.name = 'FieldError'
    this.field = named
    this.value = shown
    this.expected = expected
  }
}

const SHOWN_LENGTH_MAX = 80
const FIELD_LENGTH_MAX = 160

/** A value for a message. The result is never longer than a line, and the cost depends only on its length. */
export function shownValue(value: unknown): string {
  return value === undefined ? 'absent' : cut(json(value, SHOWN_LENGTH_MAX + 1, 0), SHOWN_LENGTH_MAX)
}

/** Limits the number of characters; a surrogate pair is never split. */
export function cut(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text
  const characters = [...text.slice(0, 2 * lengthMax)]
  return characters.length <= lengthMax ? text : `${characters.slice(0, lengthMax).join('')}...`
}

/** Like JSON.stringify, but it stops when it has enough text. JSON.stringify follows the whole depth and may fail. */
function json(value: unknown, enough: number, depth: number): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 2 * enough))
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'bigint' ? String(value) : (JSON.stringify(value) ?? typeof value)
  }
  const isList = Array.isArray(value)
  const [begin, end] = isList ? '[]' : '{}'
  if (depth > DEPTH_MAX) return `${begin}...${end}`
  let text = begin!
  for (const name of isList ? value.keys() : Object.keys(value)) {
    if (text.length > enough) return text
    const label = isList ? '' : `${JSON.stringify(String(name).slice(0, 2 * enough))}:`
    const member = json((value as Readonly<Record<string | number, unknown>>)[name], enough, depth + 1)
    text += (text === begin ? '' : ',') + label + member
  }
  return text + end
}

/** Path of a member of an object or a list. */
export function memberField(field: string, member: string | number): string {
  if (typeof member === 'number') return `${field}[${member}]`
  return field === '' ? member : `${field}.${member}`
}
