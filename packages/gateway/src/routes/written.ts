import { TrancaError } from '@tranca/client'
import { badField, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { operations } from '@tranca/protocol'
import type { CommandRoute } from './commands.ts'
import type { Words } from './reads-of.ts'

// Where people write other fields than the operation has, an error names the fields that they wrote.

type Values = Readonly<Record<string, unknown>>

/** Stand in the body beside the fields of the operation. */
const beside: ReadonlySet<string> = new Set(['leaseMs', 'namespace', 'stateless'])

/**
 * The fields of a command in a body, without `null`, which is the same as no field.
 *
 * @throws HttpError for a name that nobody knows, and for the type of a field that only people write
 */
export function writtenIn(route: CommandRoute, body: Values): Record<string, unknown> {
  const own = route.reads?.fields ?? {}
  const written: Record<string, unknown> = {}
  for (const name of Object.keys(body)) {
    const value = body[name]
    if (value === null || (beside.has(name) && !requires(route, name))) continue
    const schema = Object.hasOwn(own, name) ? own[name]! : undefined
    if (schema === undefined) {
      const known = namesIn(route)
      if (!known.has(name)) throw badField(name, value, expect('field', { fields: [...known].join(', ') }))
    } else if (schema.type === 'string' && typeof value !== 'string') {
      throw badField(name, value, expect('text'))
    } else if (Array.isArray(schema.enum) && !schema.enum.includes(value)) {
      throw badField(name, value, expect('anyOf', { options: schema.enum }))
    }
    written[name] = value
  }
  return written
}

/** A field that the operation itself requires is its own, as `leaseMs` of `site.terms`. */
export const requires = ({ op }: CommandRoute, field: string): boolean =>
  operations[op].request.fields.some(({ name, presence }) => name === field && presence === 'required')

/** By path and operation: made with the first request. */
const allNames = new Map<string, ReadonlySet<string>>()

function namesIn({ op, path, reads }: CommandRoute): ReadonlySet<string> {
  const known = allNames.get(path + op)
  if (known !== undefined) return known
  const inPlace = new Set([...(reads?.insteadOf ?? []), 'owner'])
  const fields = operations[op].request.fields.map(({ name }) => name).filter((name) => !inPlace.has(name))
  const more = [...beside].filter((name) => name !== 'stateless' || op === 'license.checkout')
  const written = [...Object.keys(reads?.fields ?? {}), ...fields, ...more]
  const names = new Set(written.filter((name) => !path.includes(`{${name}}`)))
  allNames.set(path + op, names)
  return names
}

/**
 * For the errors of a request: the client checks sizes and ranges, and the ledger the rest. Both know only the fields of the
 * operation.
 *
 * @returns throws the error again, with the name that people wrote
 */
export function inWords(words: Words = []): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof TrancaError) || error.code !== 'invalid') throw error
    const { field } = error.detail
    const [theirs, written] = words.find(([theirs]) => theirs.test(String(field))) ?? []
    if (theirs === undefined) throw error
    const detail = { ...error.detail, field: String(field).replace(theirs, written!) }
    throw new HttpError(400, 'invalid', error.message, detail)
  }
}
