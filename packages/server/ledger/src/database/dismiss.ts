import { expect } from '@tranca/messages'
import { counterLabel } from '@tranca/protocol/internal'
import type { Session } from '../graph.ts'
import { nameOf } from '../names.ts'
import { type Found, invalid, type Refusal } from '../result.ts'
import type { Sequences } from '../sequence/sequences.ts'
import type { State } from '../state.ts'
import type { Claim, Claimed } from './claims.ts'
import type { Database } from './database.ts'

// A dismissal is an administrator's statement that a client was wrong when it reported a number as committed. The
// counter may then issue that number.

export interface Dismissal extends Found {
  readonly claimed: Claimed
  readonly claim: Claim
}

export function findClaim(
  { claims, databases }: Sequences,
  database: Database,
  { counter, value }: { readonly counter: string; readonly value: string },
): Dismissal | Refusal {
  const { namespace } = database.value
  const isNamed = (key: string) => key === counter || counterLabel(key) === counter
  const isMeant = (claim: Claim) =>
    claim.value === value.padStart(claim.value.length, '0') &&
    databases.get(namespace, claim.database) === database
  const [found, other] = [...claims.table.in(namespace).values()]
    .filter(({ key }) => isNamed(nameOf(key)))
    .flatMap((claimed) => claimed.claims.filter(isMeant).map((claim) => ({ claimed, claim })))
  if (found !== undefined && other === undefined) return { ok: true, ...found }
  return invalid('dismiss', `${counter} ${value}`, expect('committedNumber'))
}

/**
 * Dismisses a claim (a number that a client reported as committed), and records that in the history. Returns 1, or 0 if
 * the claim was already dismissed.
 */
export function dismissClaim(
  { sequences, history }: State,
  session: Session,
  { claimed, claim }: Dismissal,
  reason: string,
): number {
  if (claim.isDismissed) return 0
  sequences.claims.dismiss(claimed, claim)
  const name = counterLabel(nameOf(claimed.key))
  history.record('sequence.dismissed', session, {
    name,
    value: claim.value,
    reason,
    namespace: session.namespace,
  })
  return 1
}
