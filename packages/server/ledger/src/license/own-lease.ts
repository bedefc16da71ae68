import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { isName, NAME_EXPECTED } from '../names.ts'
import type { OperationResult } from '../operation.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Grant } from './grant.ts'
import type { Licenses } from './licenses.ts'
import { type OwnGrant, ownGrant } from './own-grant.ts'

// This file has the helper functions that `license.leaseTake` and `license.leaseGive` share. These operations give one
// unit of a lease to a holder, and take it back.

type Handing = 'license.leaseTake' | 'license.leaseGive'

export function ownLease(
  licenses: Licenses,
  session: Session,
  request: RequestOf<Handing>,
): OwnGrant | Refusal {
  if (!isName(request.holder)) return invalid('holder', request.holder, NAME_EXPECTED)
  const found = ownGrant(licenses, session, request)
  if (!found.ok || found.grant.taken !== undefined) return found
  return invalid('grant', found.grant.order, expect('lease'))
}

export function countsOf({ order, taken, units }: Grant): OperationResult<Handing> {
  return { ok: true, value: { grant: order, taken: taken!.size, units } }
}
