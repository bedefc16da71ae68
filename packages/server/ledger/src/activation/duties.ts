import { markOf, nonceHashOf } from '@tranca/license-key/activation'
import type { Duty, Read } from '../operation.ts'
import { DONE } from '../result.ts'

/**
 * Stores the cluster's identity and its activation request before the leader contacts the vendor's service. So the same
 * request can be repeated if the response is lost.
 */
export const activationBegun: Duty<'activation.begun'> = (
  { activation },
  { installationId, clusterUuid, seed, nonce, wallMs },
) => {
  activation.begin({ clusterUuid, seed }, { installationId, nonce, wallMs })
  return DONE
}

export const activationAsked: Duty<'activation.asked'> = ({ activation }, { nonce, wallMs }) => {
  activation.ask({ nonce, wallMs })
  return DONE
}

export const activationAnswered: Duty<'activation.answered'> = (
  { activation, history },
  { nonce, by = '', service },
) => {
  const name = activation.answered(nonce, service)
  if (name !== undefined) history.write('license.activated', { name, by })
  return DONE
}

export const activationReleased: Duty<'activation.released'> = (
  { activation, history, licenses },
  { installationId, by = '' },
) => {
  if (activation.installationId !== installationId) return DONE
  activation.end('released')
  licenses.validity.restrict('released')
  history.write('license.released', { name: installationId, by })
  return DONE
}

/** The activation is reported as `late` after this time without a refresh of the license key: three days. */
const LATE_MS = 3 * 86_400_000

export const activationGet: Read<'activation.get'> = ({ activation, licenses }) => {
  const { binding, begun, asked, service, clusterUuid = '' } = activation.identity ?? {}
  const { calendarMs, validatedMs } = licenses.validity.view()
  const isLate = calendarMs - validatedMs >= LATE_MS
  return {
    ok: true,
    value: {
      state: binding === undefined ? 'none' : (binding.end ?? (isLate ? 'late' : 'active')),
      installationId: binding?.installationId ?? '',
      clusterUuid,
      activatedMs: binding?.activatedMs ?? 0,
      counter: binding?.counter ?? 0,
      isAsking: begun !== undefined || asked !== undefined,
      ...(binding && binding.end === undefined && { mark: markOf(nonceHashOf(binding.lastNonce)) }),
      ...(service && { service }),
    },
  }
}
