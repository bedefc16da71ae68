import { fitted } from '@tranca/messages'
import { DETAIL_SIZE_MAX } from '@tranca/protocol/internal'
import type { RoundFinding } from '../environment/evaluator.ts'

const VALUE_SIZE_MAX = 300

/** What a reader needs to put the finding into words, as JSON. */
export function formatDetail({ topic, members, values, problem }: RoundFinding): string {
  const whole = JSON.stringify({ topic, members, values, problem }, (_, value: unknown) =>
    typeof value === 'string' ? fitted(value, VALUE_SIZE_MAX) : value,
  )
  return Buffer.byteLength(whole) <= DETAIL_SIZE_MAX ? whole : JSON.stringify({ topic, members })
}

/** Findings of other topics may compare a tenant with others. */
export function isDetailForTenant({ topic }: RoundFinding): boolean {
  return topic === 'locks' || topic === 'numbers'
}
