// This file encodes responses for the TypeScript client and the command line of the first release. Under the same
// protocol version, later releases inserted fields in the middle of two responses, and added enum values to a third.
// Clients of later releases expect the current form.

import type { RequestOf, ResultOf } from './contract.ts'
import { writeOk } from './frames/answer.ts'
import { type OperationName, operations } from './operations/index.ts'
import { explainResult } from './operations/license-explain.ts'
import { memberFields } from './operations/member-list.ts'
import { many } from './operations/shapes.ts'
import { type Row, row, struct } from './schema/containers.ts'
import type { Writer } from './wire/writer.ts'

const { field: _field, expected: _expected, ...explainFields } = explainResult
const { id, name, peer, client, drained, starts, lastIndex } = memberFields

/**
 * The result layouts of the first release, for the operations whose result fields have other positions in later
 * releases.
 */
export const firstReleaseResults: { readonly [N in OperationName]?: Row<unknown, never> } = {
  'license.explain': row(explainFields),
  'member.list': row({ members: many(struct({ id, name, peer, client, drained, starts, lastIndex })) }),
}

/**
 * Returns true if the `hello` request comes from a client of the first release. That release had only the TypeScript
 * client, and every later TypeScript client announces the feature `behalf`.
 */
export function isFirstReleaseClient({ software, features }: RequestOf<'hello'>['hi']): boolean {
  return software === 'tranca-client/0.1.0' && !features.includes('behalf')
}

/** Encodes a success response, like `encodeOk`, but in the format that a client of the first release expects. */
export function encodeFirstReleaseOk(
  writer: Writer,
  op: OperationName,
  requestId: number,
  value: object,
): void {
  const result = (firstReleaseResults[op] ?? operations[op].result) as Row<unknown, unknown>
  const known = op === 'sequence.gaps' ? withKnownKinds(value as ResultOf<'sequence.gaps'>) : value
  writeOk(writer, { name: op, result }, requestId, known)
}

/**
 * Reports every gap in the numbers as `declared` or `jump`, because a client of the first release rejects a list with
 * any other kind. All later kinds are skipped numbers, so they become `jump`.
 */
function withKnownKinds(page: ResultOf<'sequence.gaps'>): ResultOf<'sequence.gaps'> {
  return { ...page, gaps: page.gaps.map((gap) => (gap.kind === 'declared' ? gap : { ...gap, kind: 'jump' })) }
}
