import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { isName, NAME_EXPECTED } from '../names.ts'
import type { OperationResult } from '../operation.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { isText } from './checkout.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'

// This file has the helper functions that `license.assign` and `license.unassign` share.

type Naming = 'license.assign' | 'license.unassign'

export interface NamedPool extends Found {
  readonly pool: Pool
}

export function namedPool(
  licenses: Licenses,
  session: Session,
  { product, user }: RequestOf<Naming>,
): NamedPool | Refusal {
  if (!isName(licenses.userOf(user)) || !isText(user)) return invalid('user', user, NAME_EXPECTED)
  const pool = licenses.catalog.pool(product, session.installation)
  if (pool === undefined) return refuse('unknownProduct', { product })
  const { nature } = pool.spec
  return nature === 'named'
    ? { ok: true, pool }
    : refuse('wrongNature', { product, nature, expected: 'named' })
}

export function countsOf({ assigned, total }: Pool): OperationResult<Naming> {
  return { ok: true, value: { assigned, total } }
}
