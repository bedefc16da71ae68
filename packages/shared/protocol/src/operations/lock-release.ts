import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, readField, readOptional } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { grantMode, grantToken, lockNames, owner } from './shapes.ts'

const counts = documented(
  list(count, { max: limits.locksPerRequestMax }),
  'How many times the owner still holds each name.',
)

/**
 * Releases each of the given locks once. An owner that has acquired a lock several times must release it as many times.
 */
export const lockRelease = operation({
  code: 33,
  name: 'lock.release',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives each lock back once. The node checks all names first, so it releases all of them or none.',
  fields: { owner, names: lockNames, token: grantToken, mode: grantMode },
  result: { counts },
  example: { owner: 'u1', names: ['SA1000001'], token: 42 },
  exampleResult: { counts: [0] },
  build: (reader) => {
    const who = readField(reader, owner)
    const which = readField(reader, lockNames)
    const held = readOptional(reader, grantToken)
    const mode = readOptional(reader, grantMode)
    if (held === undefined) return { op: 'lock.release', owner: who, names: which, ...(mode && { mode }) }
    return mode === undefined
      ? { op: 'lock.release', owner: who, names: which, token: held }
      : { op: 'lock.release', owner: who, names: which, token: held, mode }
  },
  buildResult: (reader) => ({ counts: readField(reader, counts) }),
})
