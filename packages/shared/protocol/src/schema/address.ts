import { readAddress } from '../address.ts'
import { limits } from '../limits.ts'
import { Malformed, quote } from '../wire/malformed.ts'
import { text } from './scalars.ts'
import type { Schema } from './schema.ts'

const plain = text({ min: 1, max: limits.addressSizeMax, plain: true })

/**
 * The schema of a member's network address, `host:port` or `[IPv6]:port`. The syntax is checked on reading and writing.
 */
export const address: Schema<string> = {
  ...plain,
  node: { kind: 'address' },
  read(reader) {
    const value = plain.read(reader)
    mustBeAddress(value)
    return value
  },
  write(writer, value) {
    if (typeof value === 'string') mustBeAddress(value)
    plain.write(writer, value)
  },
}

function mustBeAddress(value: string): void {
  const read = readAddress(value, {})
  if (typeof read === 'string') throw new Malformed('', quote(value), read)
}
