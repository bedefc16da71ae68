import { type Delegation, pemOfPublicKey, verifyBorrowToken } from '@tranca/license-key'
import type { Cause, RequestOf } from '@tranca/protocol'

type LentUnit = RequestOf<'site.lent'>['units'][number]

/**
 * The safety margin for license units that the central cluster lends to a site (a branch's cluster). The site stops
 * using a unit this long before the central cluster may give the unit to others.
 */
const MARGIN_MS = 5 * 60_000
/**
 * The tolerated difference between the clocks of the central cluster and of a site that borrows license units from it.
 * A borrow token that expired longer ago than this is refused.
 */
const SKEW_MS = 60 * 60_000

const causes: Readonly<Record<string, Cause>> = { expired: 'keyExpired', otherInstallation: 'otherCenter' }

export type ReadLentUnit =
  | { readonly ok: true; readonly unit: LentUnit }
  | { readonly ok: false; readonly cause: Cause; readonly detail: object }

/**
 * Verifies a borrow token from the central cluster, and returns the license unit that it lends to this site (a branch's
 * cluster). The remaining time is at most the token's duration minus `ageMs` (the time since the site requested the
 * token) and a safety margin. So the loan ends at the site before it ends at the central cluster, even if their clocks
 * differ.
 */
export function lentUnit(
  token: string,
  {
    delegation,
    cluster,
    ageMs,
    nowMs,
  }: { delegation: Delegation; cluster: string; ageMs: number; nowMs: number },
): ReadLentUnit {
  const read = verifyBorrowToken(token, pemOfPublicKey(delegation.publicKey), nowMs - SKEW_MS)
  if (!read.ok) return { ok: false, cause: causes[read.cause] ?? 'keyInvalid', detail: read.detail }
  const { issuedAt, product, until, user } = read.token.body
  // The token's user has the form `site:<site name>/<cluster id>/<unit number>`. The cluster id is included because
  // another cluster with the same site name has separate license units.
  const [, who, unit] = /^(.+)\/(\d{1,6})$/.exec(user) ?? []
  const own = `site:${delegation.site}/${cluster}`
  if (who?.toLowerCase() !== own.toLowerCase()) {
    const expected = `${own}/1 or another number`
    return { ok: false, cause: 'keyInvalid', detail: { field: 'user', value: user, expected } }
  }
  const issuedMs = Date.parse(issuedAt)
  const untilMs = Date.parse(until)
  const leftMs = Math.min(untilMs - issuedMs - ageMs, untilMs - nowMs + SKEW_MS) - MARGIN_MS
  return { ok: true, unit: { product, unit: Number(unit), issuedMs, leftMs: Math.max(0, leftMs) } }
}
