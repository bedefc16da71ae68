import { count, flag, ms, numbered, optional, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { Member } from './members.ts'

const shape = numbered(
  rowOf({
    id: count,
    name: text,
    peer: text,
    client: text,
    drained: flag,
    drainedMs: ms,
    drainForMs: count,
    /**
     * The cluster time at which the member's drain (the period in which it avoids leadership) ends. 0 if the member is
     * not drained, or the drain has no time limit.
     */
    drainEndsMs: ms,
    starts: count,
    run: text,
    lastIndex: count,
    /**
     * The member's count of starts when it was last promoted to a voter. 0 if it was never promoted: it is a founding
     * member, or has no vote yet.
     */
    promoted: count,
    /** The wall clock time at which the member is to become the leader, if such a handover is planned. */
    leadAtMs: optional(ms),
    leadBy: optional(text),
    generation: optional(count),
    place: optional(text),
    witness: optional(flag),
    preferred: optional(flag),
    chosen: optional(flag),
  }),
)
export type MemberRow = TypeOf<typeof shape>

export const memberTable: Table<'n', MemberRow> = {
  shape,
  rows: ({ members }) => members.table.values(),
  restore({ members }, rows) {
    for (const { value } of rows) {
      const member = new Member(value.id)
      Object.assign(member, value)
      member.stored = true
      members.table.set(member.id, member)
    }
  },
}
