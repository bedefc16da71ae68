import { limits } from '../limits.ts'

/**
 * The exception that the encoder and decoder throw internally for an invalid value. Their public functions convert it
 * into a refusal or a `ProtocolError`. It does not extend `Error`, so that hostile input cannot make the node spend
 * time on stack traces.
 */
export class Malformed {
  field: string
  readonly value: string
  readonly expected: string

  constructor(field: string, value: string, expected: string) {
    this.field = field
    this.value = value
    this.expected = expected
  }

  /**
   * Prepends the name of the enclosing field to the path of the invalid field. For example, `mode` becomes
   * `locks[0].mode`.
   */
  within(parent: string): this {
    if (this.field === '') this.field = parent
    else this.field = this.field.startsWith('[') ? parent + this.field : `${parent}.${this.field}`
    return this
  }
}

/** Truncates a text to at most `lengthMax` characters, without splitting a surrogate pair. */
function shorten(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text
  const characters = [...text.slice(0, 2 * lengthMax)]
  return characters.length <= lengthMax ? text : characters.slice(0, lengthMax).join('')
}

/** Formats a value for the message of a refusal: shortened, and on one line. */
export function quote(value: unknown): string {
  if (value === undefined) return 'nothing'
  if (value === null) return 'nil'
  if (typeof value === 'string') {
    const shown = shorten(value, limits.quoteMax)
    return JSON.stringify(shown) + (shown === value ? '' : '...')
  }
  if (value instanceof Uint8Array) return `${value.length} bytes`
  if (Array.isArray(value)) return `an array of ${value.length}`
  if (typeof value === 'object') return 'a map'
  return String(value).slice(0, limits.quoteMax)
}
