import { readable } from './canonical.ts'
import { cut, FieldError } from './field-error.ts'
import { KEY_FILE_SIZE_MAX } from './limits.ts'
import { type Refusal, refuse, refuseFor } from './refusal.ts'
import { type Check, record } from './shape.ts'

/** A body and its signature: the common form of key files and borrow tokens. */
export interface Signed<B> {
  readonly body: B
  /** Ed25519 over the canonical form of the body, in base64. */
  readonly signature: string
  /** The key that signed: the first 16 hex digits of SHA-256 over the raw public key. */
  readonly keyId: string
}

type TextRefusal = Refusal<'damaged' | 'unknownFormat' | 'invalid'>

export type ParsedSigned<S> = { readonly ok: true; readonly key: S } | TextRefusal

export const checkSignature: Check<string> = (value, field) => {
  const bytes = typeof value === 'string' ? Buffer.from(value, 'base64') : Buffer.alloc(0)
  if (bytes.length !== SIGNATURE_BYTES || bytes.toString('base64') !== value) {
    throw new FieldError(field, value, `${SIGNATURE_BYTES} bytes in base64`)
  }
  return value
}

export const checkKeyId: Check<string> = (value, field) => {
  if (typeof value !== 'string' || !/^[0-9a-f]{16}$/.test(value)) {
    throw new FieldError(field, value, '16 hexadecimal digits in lower case')
  }
  return value
}

const SIGNATURE_BYTES = 64
/** Of a quoted line. */
const LINE_LENGTH_MAX = 200

/** Shape of a signed body; throws a `FieldError`. */
export function checkSigned<B>(checkBody: Check<B>): Check<Signed<B>> {
  return record<Signed<unknown>>({
    body: checkBody,
    signature: checkSignature,
    keyId: checkKeyId,
  }) as Check<Signed<B>>
}

/**
 * Reads a text that `readable` has written, without checking the signature. Changes that happen during transport are
 * ignored: UTF-16 with a byte order mark, white space outside of texts, and the `>` of a quoted mail. Any other change
 * is an error.
 */
export function parseSigned<S>(content: string | Uint8Array, check: Check<S>): ParsedSigned<S> {
  const text = decode(content)
  if (typeof text !== 'string') return text
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    return refuse('damaged', 'file', text, 'JSON')
  }
  const format = formatOf(value)
  if (typeof format === 'number' && Number.isSafeInteger(format) && format > 1) {
    return refuse('unknownFormat', 'body.format', format, '1')
  }
  try {
    const written = readable(value)
    const difference = written === text ? undefined : refuseDifference(text, written)
    if (difference !== undefined) return difference
  } catch (error) {
    return refuseFor('damaged', error)
  }
  try {
    return { ok: true, key: check(value, '') }
  } catch (error) {
    return refuseFor('invalid', error)
  }
}

function decode(content: string | Uint8Array): string | TextRefusal {
  const size = typeof content === 'string' ? Buffer.byteLength(content) : content.length
  if (size > KEY_FILE_SIZE_MAX) return refuse('damaged', 'file', size, `at most ${KEY_FILE_SIZE_MAX} bytes`)
  let text: string
  try {
    text =
      typeof content === 'string'
        ? content
        : new TextDecoder(encodingOf(content), { fatal: true }).decode(content)
  } catch {
    return notUtf8()
  }
  if (text.includes('\0')) return notUtf8()
  // No text in a key contains a line end, so nothing next to one was signed. `\s` includes the byte order mark.
  const lines = text.split(/\r\n|\n|\r/)
  return lines
    .map((line) => line.trimEnd().replace(/^[\s>]+/, (margin) => ' '.repeat(margin.length)))
    .join('\n')
}

function notUtf8(): TextRefusal {
  return refuse('damaged', 'file', 'bytes that are no UTF-8', 'UTF-8')
}

/** The package has no dependencies, because the client library has none. So it reads the byte order mark itself. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8'
}

function formatOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('body' in value)) return undefined
  const { body } = value
  return typeof body === 'object' && body !== null && 'format' in body ? body.format : undefined
}

/** Both texts are valid JSON. They may differ in a repeated field, in the order of fields, or in how a value is written. */
function refuseDifference(text: string, written: string): TextRefusal | undefined {
  const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s",:{}[\]]+|\S/g
  const wanted = written.matchAll(token)
  for (const found of text.matchAll(token)) {
    const expected = wanted.next().value
    if (found[0] === expected?.[0]) continue
    const given = lineAt(text, found.index)
    const right = lineAt(written, expected?.index ?? written.length - 1)
    return refuse(
      'damaged',
      `line ${given.number}`,
      given.text,
      `the line ${cut(right.text, LINE_LENGTH_MAX)}`,
    )
  }
  return undefined
}

function lineAt(text: string, offset: number): { readonly number: number; readonly text: string } {
  const number = text.slice(0, offset).split('\n').length
  return { number, text: text.split('\n')[number - 1]! }
}
