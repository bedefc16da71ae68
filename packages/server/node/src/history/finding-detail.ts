import { fitted } from '@tranca/messages'
import { DETAIL_SIZE_MAX } from '@tranca/protocol/internal'
import type { RoundFinding } from '../environment/evaluator.ts'

const VALUE_SIZE_MAX = 300

/**
 * Returns, as JSON, the data from which a reader of the history (audit trail) builds the text of a finding (a problem
 * that the health checks report). Long strings are shortened, and an oversized result keeps only the topic and the
 * members.
 */
export function formatDetail({ topic, members, values, problem }: RoundFinding): string {
  const whole = JSON.stringify({ topic, members, values, problem }, (_, value: unknown) =>
    typeof value === 'string' ? fitted(value, VALUE_SIZE_MAX) : value,
  )
  return Buffer.byteLength(whole) <= DETAIL_SIZE_MAX ? whole : JSON.stringify({ topic, members })
}

/**
 * Returns true if a tenant may see the details of this finding (a problem that the health checks report). Only findings
 * about locks and numbers qualify, because other findings may compare the tenant with other tenants.
 */
export function isDetailForTenant({ topic }: RoundFinding): boolean {
  return topic === 'locks' || topic === 'numbers'
}
