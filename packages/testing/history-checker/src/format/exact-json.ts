import type { Json } from '../operation.ts'

/** `JSON.parse` that keeps every digit of an integer: beyond 2^53 it becomes a bigint. Throws `SyntaxError`. */
export function parseExact(text: string): Json {
  if (!/\d{16}/.test(text)) return JSON.parse(text) as Json
  return JSON.parse(text, (_, value: unknown, { source = '' }) =>
    /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value,
  ) as Json
}

/** The opposite of `parseExact`, with a space after comma and colon as the given histories have it. */
export function writeExact(value: Json): string {
  if (typeof value === 'bigint') return String(value)
  if (value === null || typeof value !== 'object') return JSON.stringify(value)
  if (isList(value)) return `[${value.map(writeExact).join(', ')}]`
  return `{${Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([name, field]) => `${JSON.stringify(name)}: ${writeExact(field)}`)
    .join(', ')}}`
}

function isList(value: Json): value is readonly Json[] {
  return Array.isArray(value)
}
