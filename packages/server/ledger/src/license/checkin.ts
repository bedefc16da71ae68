import type { OperationResult, SessionCommand } from '../operation.ts'
import { type OwnGrant, ownGrant } from './own-grant.ts'

// `license.checkin` ends a license grant. An owner can end only its own grants.

type Status = (OperationResult<'license.checkin'> & { readonly ok: true })['value']['status']

/**
 * The prebuilt responses of a check-in, by status. All check-ins share these objects, so they must never be modified.
 */
const ANSWERS = {
  released: answer('released'),
  shared: answer('shared'),
  resting: answer('resting'),
  lingering: answer('lingering'),
} as const

function answer(status: Status): OperationResult<'license.checkin'> {
  return Object.freeze({ ok: true, value: Object.freeze({ status }) })
}

export const licenseCheckin: SessionCommand<'license.checkin', OwnGrant> = {
  look: ({ licenses }, session, request) => ownGrant(licenses, session, request),
  take: ({ licenses }, _session, _request, { grant }) => ANSWERS[licenses.grants.end(grant, 'checkin')],
}
