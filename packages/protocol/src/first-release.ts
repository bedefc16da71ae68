// Answers for the TypeScript client and the command line of the first release. Two answers got fields in the middle since
// then, and one got more words, under the same protocol version. Clients of later releases expect today's form.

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

/** The results whose fields had other places. */
export const firstReleaseResults: { readonly [N in OperationName]?: Row<unknown, never> } = {
  'license.explain': row(explainFields),
  'member.list': row({ members: many(struct({ id, name, peer, client, drained, starts, lastIndex })) }),
}

/** Every later TypeScript client announces the feature `behalf`. The first release had no other client. */
export function isFirstReleaseClient({ software, features }: RequestOf<'hello'>['hi']): boolean {
  return software === 'tranca-client/0.1.0' && !features.includes('behalf')
}

/** `encodeOk` for a client of the first release. */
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

/** That client refuses a list with another kind of gap. All later kinds are numbers that were skipped. */
function withKnownKinds(page: ResultOf<'sequence.gaps'>): ResultOf<'sequence.gaps'> {
  return { ...page, gaps: page.gaps.map((gap) => (gap.kind === 'declared' ? gap : { ...gap, kind: 'jump' })) }
}
